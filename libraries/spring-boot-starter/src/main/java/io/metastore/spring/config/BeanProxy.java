package io.metastore.spring.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.target.EmptyTargetSource;
import org.springframework.asm.Type;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** Proxy that passes each call to the present instance of a bean. */
final class BeanProxy implements MethodInterceptor {
  private final Supplier<BeanInstance> present;

  private BeanProxy(Supplier<BeanInstance> present) {
    this.present = present;
  }

  static Object of(Class<?> type, Supplier<BeanInstance> present) {
    ProxyFactory factory = new ProxyFactory();
    factory.setTargetSource(EmptyTargetSource.forClass(type, false));
    factory.setProxyTargetClass(true);
    // Otherwise the proxy has getters of its own, on which Jackson fails.
    factory.setOpaque(true);
    factory.addAdvice(new BeanProxy(present));
    return factory.getProxy(type.getClassLoader());
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a method that returns this must return the proxy
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    BeanInstance instance = present.get();
    while (!instance.acquire()) {
      instance = present.get();
    }
    try {
      Object bean = instance.bean();
      Object result =
          AopUtils.invokeJoinpointUsingReflection(bean, call.getMethod(), call.getArguments());
      return result == bean ? ((ProxyMethodInvocation) call).getProxy() : result;
    } finally {
      instance.release();
    }
  }

  /**
   * Returns why a class cannot have a proxy; null if it can. A proxy is a subclass with empty
   * fields, so nobody may use its fields, or a method that it cannot override.
   */
  static @Nullable String obstacle(Class<?> type) {
    if (Modifier.isFinal(type.getModifiers()) || type.isSealed()) {
      return type.isRecord() ? "it is a record" : "it is final or sealed";
    }
    List<Class<?>> lineage = new ArrayList<>();
    for (var each = type; each != null && each != Object.class; each = each.getSuperclass()) {
      lineage.add(each);
    }
    Set<String> unreachable = new HashSet<>();
    Set<Class<?>> openToPackage = new HashSet<>();
    for (Class<?> each : lineage) {
      List<Executable> code = new ArrayList<>(List.of(each.getDeclaredMethods()));
      code.addAll(List.of(each.getDeclaredConstructors()));
      if (code.stream()
          .filter(it -> !it.isSynthetic() && !it.getName().startsWith("set"))
          .filter(it -> !Modifier.isPrivate(it.getModifiers()))
          .anyMatch(it -> Stream.of(it.getParameterTypes()).anyMatch(lineage::contains))) {
        return "it takes others of its class as arguments, and may use their fields";
      }
      List<Member> members = new ArrayList<>(List.of(each.getDeclaredFields()));
      members.addAll(List.of(each.getDeclaredMethods()));
      for (Member member : members) {
        if (Modifier.isStatic(member.getModifiers()) || isOverridden(member, type)) {
          continue;
        }
        String name = member.getName() + (member instanceof Field ? "" : "()");
        if (Modifier.isPublic(member.getModifiers()) || isCalledBySpring(member)) {
          return "a proxy cannot pass on " + name;
        }
        unreachable.add(name);
        if (!Modifier.isPrivate(member.getModifiers())) {
          openToPackage.add(each);
        }
      }
    }
    try {
      return directUse(lineage, unreachable, openToPackage);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isOverridden(Member member, Class<?> type) {
    int modifiers = member.getModifiers();
    return member instanceof Method
        && (modifiers & (Modifier.PRIVATE | Modifier.FINAL)) == 0
        && ((modifiers & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
            || member.getDeclaringClass().getPackageName().equals(type.getPackageName()));
  }

  private static boolean isCalledBySpring(Member member) {
    return member instanceof Method method
        && (AnnotatedElementUtils.hasAnnotation(method, EventListener.class)
            || AnnotatedElementUtils.hasAnnotation(method, Bean.class));
  }

  /** Reads the classes that Java allows to use the members: those of the nest and the package. */
  private static @Nullable String directUse(
      List<Class<?>> lineage, Set<String> members, Set<Class<?>> openToPackage) throws IOException {
    List<String> own = lineage.stream().map(Type::getInternalName).toList();
    var files = new PathMatchingResourcePatternResolver(lineage.getFirst().getClassLoader());
    List<Resource> others = new ArrayList<>();
    for (Class<?> each : lineage) {
      for (Class<?> mate : each.getNestMembers()) {
        others.add(files.getResource(Type.getInternalName(mate) + ".class"));
      }
      if (openToPackage.contains(each)) {
        String path = Type.getInternalName(each) + ".class";
        Resource[] found = files.getResources("classpath*:" + path.replaceAll("[^/]+$", "*.class"));
        if (Stream.of(found).noneMatch(file -> ("/" + path).endsWith("/" + file.getFilename()))) {
          return "its package may use its fields";
        }
        others.addAll(List.of(found));
      }
    }
    for (Resource file : others.stream().filter(Resource::exists).toList()) {
      ClassModel other = ClassFile.of().parse(file.getContentAsByteArray());
      String user = other.thisClass().asInternalName();
      boolean inner =
          own.stream().anyMatch(name -> user.startsWith(name + "$"))
              && other.fields().stream().anyMatch(it -> it.fieldName().equalsString("this$0"));
      for (PoolEntry entry :
          inner || own.contains(user) ? List.<PoolEntry>of() : other.constantPool()) {
        if (entry instanceof MemberRefEntry use && own.contains(use.owner().asInternalName())) {
          String name = use.name().stringValue() + (use instanceof FieldRefEntry ? "" : "()");
          if (members.contains(name)) {
            return user.replace('/', '.') + " uses its member " + name + " directly";
          }
        }
      }
    }
    return null;
  }
}
