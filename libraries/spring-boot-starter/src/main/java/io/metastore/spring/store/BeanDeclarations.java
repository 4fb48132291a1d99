package io.metastore.spring.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.io.ResourceLoader;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.CachingMetadataReaderFactory;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.util.ClassUtils;

/** Search of configuration classes for methods that declare a bean of certain types. */
final class BeanDeclarations {
  private final List<Class<?>> types;
  private final ResourceLoader resources;
  private final MetadataReaderFactory classFiles;

  BeanDeclarations(List<Class<?>> types, ResourceLoader resources) {
    this.types = types;
    this.resources = resources;
    this.classFiles = new CachingMetadataReaderFactory(resources);
  }

  /** Returns the classes with such a method, also among nested, imported and extended classes. */
  Set<String> in(Collection<String> configurations) {
    Set<String> declaring = new TreeSet<>();
    Set<String> seen = new HashSet<>();
    Deque<String> waiting = new ArrayDeque<>(configurations);
    while (!waiting.isEmpty()) {
      String name = waiting.remove();
      // Spring Boot has hundreds of configurations, and none of them has these beans.
      if (name.startsWith("org.springframework.boot.")
          || name.startsWith("java.")
          || !seen.add(name)) {
        continue;
      }
      AnnotationMetadata type;
      try {
        type = classFiles.getMetadataReader(name).getAnnotationMetadata();
      } catch (IOException absent) {
        // The class belongs to an optional dependency, so it declares nothing here.
        continue;
      }
      if (!needsSuchABean(type)) {
        if (type.getAnnotatedMethods(Bean.class.getName()).stream().anyMatch(this::declares)) {
          declaring.add(name);
        }
        waiting.addAll(List.of(type.getMemberClassNames()));
        Stream.ofNullable(type.getSuperClassName()).forEach(waiting::add);
        classesIn(type, Import.class).forEach(waiting::add);
      }
    }
    return declaring;
  }

  private boolean declares(MethodMetadata method) {
    return isSought(method.getReturnTypeName()) && !needsSuchABean(method);
  }

  /** Returns true for a wrapper, which adds to such a bean and does not replace it. */
  private boolean needsSuchABean(AnnotatedTypeMetadata element) {
    return classesIn(element, ConditionalOnBean.class).anyMatch(this::isSought);
  }

  private boolean isSought(String className) {
    try {
      Class<?> found = ClassUtils.forName(className, resources.getClassLoader());
      return types.stream().anyMatch(type -> type.isAssignableFrom(found));
    } catch (ClassNotFoundException | LinkageError absent) {
      return false;
    }
  }

  private static Stream<String> classesIn(AnnotatedTypeMetadata element, Class<?> annotation) {
    return element.getAnnotations().stream(annotation.getName())
        .flatMap(found -> Stream.of(found.getStringArray("value")));
  }
}
