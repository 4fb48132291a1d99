package io.metastore.spring.store;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.annotation.AnnotatedGenericBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;

/**
 * Configuration class of the starter that applies only if no library has such beans.
 *
 * <p>Spring evaluates each condition once, in order. So an early bean displaces a library's
 * default, and a late bean is invisible to {@code ConditionalOnBean}. The configuration therefore
 * keeps its place unless a later library declares such a bean. Then it waits until all others have
 * been read. If either choice has misled a condition, the application does not start.
 *
 * <p>Only the thread that starts the context uses this class.
 */
final class FallbackConfiguration implements BeanDefinitionRegistryPostProcessor, Ordered {
  private static final Logger LOG = LoggerFactory.getLogger(FallbackConfiguration.class);
  private static final String NEEDS_BEAN = "@ConditionalOn(Bean|SingleCandidate)";

  private final AnnotationMetadata configuration;
  private final ConditionContext context;
  private final ConfigurableListableBeanFactory beans;
  private final ConditionEvaluationReport report;
  private final List<Class<?>> types;
  private final BeanDeclarations declarations;
  private final Set<String> libraries;
  private final Set<String> laterLibraries;
  private final Set<String> skippedEarlier;
  private boolean waits;

  FallbackConfiguration(AnnotationMetadata configuration, ConditionContext context) {
    this.configuration = configuration;
    this.context = context;
    beans = Objects.requireNonNull(context.getBeanFactory());
    report = ConditionEvaluationReport.get(beans);
    types =
        List.of(
            configuration
                .getAnnotations()
                .get(ConditionalOnMissingBean.class)
                .getClassArray("value"));
    declarations = new BeanDeclarations(types, context.getResourceLoader());
    Set<String> others = otherConfigurations();
    libraries = declarations.in(others);
    for (String read : beans.getBeanDefinitionNames()) {
      others.remove(beans.getBeanDefinition(read).getBeanClassName());
    }
    laterLibraries = declarations.in(others);
    skippedEarlier = skippedBy(NEEDS_BEAN);
    waits = !laterLibraries.isEmpty() && beanNames().isEmpty();
  }

  boolean waits() {
    return waits;
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    if (waits) {
      waits = false;
      readInto(registry);
      refuseSkippedUsers();
    } else if (applies()) {
      refuseDisplacedLibraries();
    }
    List<String> ofLibraries = beanNames().stream().filter(this::isOfLibrary).toList();
    if (!applies() && !ofLibraries.isEmpty()) {
      LOG.warn(
          "MetaStore's starter adds no {}, because a library has configured {}. All instances of the application must use the same one",
          role(),
          ofLibraries);
    }
  }

  private void readInto(BeanDefinitionRegistry registry) {
    registry.registerBeanDefinition(
        configuration.getClassName(), new AnnotatedGenericBeanDefinition(configuration));
    ConfigurationClassPostProcessor reader = new ConfigurationClassPostProcessor();
    reader.setEnvironment(context.getEnvironment());
    reader.setResourceLoader(context.getResourceLoader());
    reader.processConfigBeanDefinitions(registry);
  }

  private void refuseSkippedUsers() {
    Set<String> skipped = skippedBy(NEEDS_BEAN);
    skipped.removeAll(skippedEarlier);
    // Spring Cloud's own use is an endpoint, which DiscoveryAutoConfiguration adds in its place.
    skipped.removeIf(source -> source.startsWith("org.springframework.cloud."));
    if (!skipped.isEmpty()) {
      throw new SetupException(
          "%s found no %s, because MetaStore's starter had left that bean to %s."
              .formatted(skipped, role(), laterLibraries),
          "Declare the bean in the application, or exclude the auto-configuration that you do not need.");
    }
  }

  /** Catches declarations that could not be seen in advance, such as behind an import selector. */
  private void refuseDisplacedLibraries() {
    Set<String> displaced =
        declarations.in(
            skippedBy("@ConditionalOnMissingBean").stream()
                .map(source -> source.replaceFirst("#.*", ""))
                .toList());
    if (!displaced.isEmpty()) {
      throw new SetupException(
          "Both MetaStore's starter and %s offer a %s.".formatted(displaced, role()),
          "Declare the bean in the application, or exclude the auto-configuration that you do not need.");
    }
  }

  /** Returns the classes and methods whose condition has failed because of one of the types. */
  private Set<String> skippedBy(String conditionPattern) {
    Set<String> sources = new TreeSet<>();
    for (Class<?> type : types) {
      // The report has only text: "@ConditionalOnBean (types: T; ...) did not find any beans of
      // type T".
      String pattern =
          "%1$s \\([^)]*%2$s\\b[^)]*\\) (found|did not find any beans($|.*%2$s)).*"
              .formatted(conditionPattern, type.getName());
      for (var source : report.getConditionAndOutcomesBySource().entrySet()) {
        for (var result : source.getValue()) {
          if (!result.getOutcome().isMatch() && result.getOutcome().toString().matches(pattern)) {
            sources.add(source.getKey());
          }
        }
      }
    }
    return sources;
  }

  /** Returns the configurations that no condition has ruled out so far. */
  private Set<String> otherConfigurations() {
    Set<String> names = new HashSet<>(report.getUnconditionalClasses());
    report
        .getConditionAndOutcomesBySource()
        .forEach(
            (source, results) -> {
              if (results.isFullMatch() && !source.contains("#")) {
                names.add(source);
              }
            });
    names.remove(configuration.getClassName());
    Stream.ofNullable(configuration.getEnclosingClassName()).forEach(names::remove);
    return names;
  }

  private List<String> beanNames() {
    return types.stream()
        .flatMap(
            type ->
                Stream.of(
                    BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false)))
        .toList();
  }

  private boolean isOfLibrary(String bean) {
    return beans.containsBeanDefinition(bean)
        && beans.getBeanDefinition(bean) instanceof AnnotatedBeanDefinition definition
        && Stream.ofNullable(definition.getFactoryMethodMetadata())
            .map(MethodMetadata::getDeclaringClassName)
            .anyMatch(libraries::contains);
  }

  private boolean applies() {
    return beans.containsBeanDefinition(configuration.getClassName());
  }

  private String role() {
    return types.getFirst().getSimpleName();
  }
}
