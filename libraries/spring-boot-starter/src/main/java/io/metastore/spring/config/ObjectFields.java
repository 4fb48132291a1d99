package io.metastore.spring.config;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** The state of objects, read from their fields, because getters and setters may convert it. */
final class ObjectFields {
  /** Depth from which two objects count as different. It ends a comparison of cycles. */
  private static final int DEPTH_MAX = 16;

  private ObjectFields() {}

  /** Returns true if all fields of a class can be read. Those of the JDK cannot. */
  static boolean areOpen(Class<?> type) {
    if (type == Object.class || type == Record.class) {
      return true;
    }
    return !type.isArray()
        && !type.getName().startsWith("java.")
        && type.getModule().isOpen(type.getPackageName(), ObjectFields.class.getModule())
        && areOpen(type.getSuperclass());
  }

  /** Returns true if the fields of an object can be set one by one. */
  static boolean areWritable(Object value) {
    Class<?> type = value.getClass();
    return areOpen(type) && !type.isRecord() && !type.isHidden();
  }

  /** Returns the instance fields of a class whose fields are open. */
  static List<Field> of(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(
        type, fields::add, field -> !Modifier.isStatic(field.getModifiers()));
    fields.forEach(ReflectionUtils::makeAccessible);
    return fields;
  }

  /** Copies what a container of the JDK holds now. Any other value is returned as it is. */
  static @Nullable Object contents(@Nullable Object value) {
    Stream<?> items =
        switch (value) {
          case null -> null;
          case Map<?, ?> map ->
              map.entrySet().stream().map(it -> Arrays.asList(it.getKey(), it.getValue()));
          case Collection<?> collection -> collection.stream();
          case AtomicReference<?> reference -> Stream.ofNullable(reference.get());
          case AtomicBoolean flag -> Stream.of(flag.get());
          default ->
              value.getClass().isArray() ? Stream.of(ObjectUtils.toObjectArray(value)) : null;
        };
    if (items != null) {
      return items.map(ObjectFields::contents).toList();
    }
    // Atomic numbers and builders of strings change in place, and have no equals method. The equals
    // method of an address ignores the name of its host.
    return Stream.of(
                Number.class,
                CharSequence.class,
                URL.class,
                InetAddress.class,
                InetSocketAddress.class)
            .anyMatch(type -> type.isInstance(value))
        ? value + " " + Objects.requireNonNull(value).getClass()
        : value;
  }

  /** Returns true if two values certainly have the same state. */
  static boolean areSame(@Nullable Object first, @Nullable Object second) {
    return areSame(first, second, 0);
  }

  @SuppressWarnings("ReferenceEquality") // an equals method may leave out fields
  private static boolean areSame(@Nullable Object first, @Nullable Object second, int depth) {
    if (first == second) {
      return true;
    }
    if (first == null || second == null || depth == DEPTH_MAX) {
      return false;
    }
    Class<?> type = first.getClass();
    if (type != second.getClass()) {
      return false;
    }
    if (type != Object.class && areOpen(type)) {
      return of(type).stream().allMatch(it -> areSame(get(it, first), get(it, second), depth + 1));
    }
    if (contents(first) instanceof List<?> left && contents(second) instanceof List<?> right) {
      return left.size() == right.size()
          && IntStream.range(0, left.size())
              .allMatch(index -> areSame(left.get(index), right.get(index), depth + 1));
    }
    return Objects.equals(contents(first), contents(second));
  }

  /** Points the static fields in which a trial instance has published itself back to the bean. */
  @SuppressWarnings("ReferenceEquality") // the instance may equal the bean
  static void restoreStatics(Object trial, Object bean) {
    ReflectionUtils.doWithFields(
        trial.getClass(),
        field -> {
          if (field.trySetAccessible() && field.get(null) == trial) {
            field.set(null, bean);
          }
        },
        field ->
            Modifier.isStatic(field.getModifiers()) && !Modifier.isFinal(field.getModifiers()));
  }

  static @Nullable Object get(Field field, Object owner) {
    return ReflectionUtils.getField(field, owner);
  }
}
