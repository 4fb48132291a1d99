package io.metastore.spring.config;

import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The fields that a change sets in a bean. Used by one thread.
 *
 * <p>Boot's binder cannot do this to a bean that is in use. It empties and fills lists under their
 * readers, and it never unsets a property. A setter cannot restore a default either, because it may
 * convert its argument: {@code setTimeout(getTimeout())} may turn 6 s into 6000 s.
 *
 * <p>So the binder fills two new instances, one with the former properties and one with the next. A
 * field that the binding has written, and in which the two differ, gets the finished value of the
 * second instance in one write. Locks, counters and dependencies of the bean stay as they are.
 */
@SuppressWarnings("ReferenceEquality") // it matters whether a field was assigned
final class FieldUpdate {
  /** The value of a field before the binding. */
  private record Initial(@Nullable Object value, @Nullable Object contents) {
    boolean isUntouched(Field field, @Nullable Object now, boolean shared) {
      return field.getType().isPrimitive()
          ? Objects.equals(value, now)
          : value == now && (shared || Objects.equals(contents, ObjectFields.contents(now)));
    }
  }

  /**
   * A field of both instances.
   *
   * @param alike true if both began with the same state, so that only the binding can make them
   *     differ, however deep within the value
   * @param nested not null if each instance has an own object there
   */
  private record Slot(
      Field field, Initial former, Initial next, boolean alike, @Nullable FieldUpdate nested) {}

  /** One write to the bean, or to an object within it. */
  record Write(Field field, Object owner, @Nullable Object value) {
    void run() {
      // A reader of a plain or final field must not see the reference before the contents.
      VarHandle.releaseFence();
      ReflectionUtils.setField(field, owner, value);
    }
  }

  private final Object former;
  private final Object next;
  private final List<Slot> slots = new ArrayList<>();

  /** Notes the state of two new instances of the same class, before they are bound. */
  FieldUpdate(Object former, Object next) {
    this(former, next, Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  private FieldUpdate(Object former, Object next, Set<Object> visited) {
    this.former = former;
    this.next = next;
    visited.add(former);
    for (Field field : ObjectFields.of(former.getClass())) {
      Object first = ObjectFields.get(field, former);
      Object second = ObjectFields.get(field, next);
      // An object that both instances have belongs to others, who may be changing it.
      boolean shared = first == second;
      FieldUpdate nested = null;
      if (!shared && first != null && second != null && first.getClass() == second.getClass()) {
        if (ObjectFields.areWritable(first) && !visited.contains(first)) {
          nested = new FieldUpdate(first, second, visited);
        }
      }
      boolean alike = ObjectFields.areSame(first, second);
      slots.add(new Slot(field, initial(first, shared), initial(second, shared), alike, nested));
    }
  }

  private static Initial initial(@Nullable Object value, boolean shared) {
    return new Initial(value, shared ? null : ObjectFields.contents(value));
  }

  private boolean isUntouched(Slot slot) {
    Field field = slot.field();
    boolean shared = slot.former().value() == slot.next().value();
    return slot.former().isUntouched(field, ObjectFields.get(field, former), shared)
        && slot.next().isUntouched(field, ObjectFields.get(field, next), shared);
  }

  /** Returns the nested object of the bean if it keeps its identity, and otherwise null. */
  private @Nullable Object nestedIn(Object bean, Slot slot) {
    Object own = ObjectFields.get(slot.field(), bean);
    FieldUpdate nested = slot.nested();
    return nested != null
            && own != null
            && own.getClass() == nested.next.getClass()
            && isUntouched(slot)
        ? own
        : null;
  }

  /**
   * Returns the writes for a bean, after both instances were bound.
   *
   * @param all true to include the bound fields in which the instances do not differ
   */
  List<Write> writes(Object bean, boolean all) {
    List<Write> writes = new ArrayList<>();
    for (Slot slot : slots) {
      Field field = slot.field();
      Object value = ObjectFields.get(field, next);
      FieldUpdate nested = slot.nested();
      Object own = nestedIn(bean, slot);
      if (nested != null && own != null) {
        writes.addAll(nested.writes(own, all));
        continue;
      }
      boolean bound = nested != null || !isUntouched(slot);
      boolean differs = !ObjectFields.areSame(ObjectFields.get(field, former), value);
      if (differs ? bound || slot.alike() : bound && all) {
        writes.add(new Write(field, bean, value));
      }
    }
    return writes;
  }

  /**
   * Returns true if the bean owns an object that no write replaces, such as a pool of threads. Only
   * the bean's own setters can change that object.
   */
  boolean needsSetters(Object bean) {
    return slots.stream().anyMatch(slot -> needsSetters(bean, slot));
  }

  private boolean needsSetters(Object bean, Slot slot) {
    Object own = ObjectFields.get(slot.field(), bean);
    FieldUpdate nested = slot.nested();
    if (own == null || !isUntouched(slot)) {
      return false;
    }
    if (nested != null && nestedIn(bean, slot) != null) {
      return nested.needsSetters(own);
    }
    // The contents of the object are not read, because other threads may be changing them.
    boolean isData =
        own instanceof Map
            || own instanceof Collection
            || own.getClass() == Object.class
            || BeanUtils.isSimpleValueType(own.getClass());
    return !isData && (!slot.alike() || slot.next().value() == null);
  }

  /**
   * Clears the fields that the bean fills at their first use, and that its setters clear. Such a
   * field is empty in a new instance before and after the binding, so no write has covered it.
   *
   * @param bindFormer calls the setters of the former instance again
   */
  void clearCachedValues(Object bean, Runnable bindFormer) {
    List<Runnable> checks = new ArrayList<>();
    lendCachedValues(bean, checks);
    if (!checks.isEmpty()) {
      bindFormer.run();
      checks.forEach(Runnable::run);
    }
  }

  private void lendCachedValues(Object bean, List<Runnable> checks) {
    for (Slot slot : slots) {
      Field field = slot.field();
      Object empty = ObjectFields.get(field, next);
      Object cached = ObjectFields.get(field, bean);
      FieldUpdate nested = slot.nested();
      Object own = nestedIn(bean, slot);
      if (nested != null && own != null) {
        nested.lendCachedValues(own, checks);
      } else if ((empty == null || field.getType().isPrimitive())
          && !Modifier.isFinal(field.getModifiers())
          && !Objects.equals(empty, cached)
          && isUntouched(slot)) {
        ReflectionUtils.setField(field, former, cached);
        checks.add(
            () -> {
              if (Objects.equals(empty, ObjectFields.get(field, former))) {
                new Write(field, bean, empty).run();
              }
            });
      }
    }
  }
}
