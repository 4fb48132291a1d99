package io.metastore.spring.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.validation.MessageInterpolatorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/** The handlers with which Boot binds a bean at the start. Boot does not offer them to others. */
final class BindChecks {
  private BindChecks() {}

  /** Returns the checks and the application's advisors. */
  static BindHandler strict(
      ApplicationContext context, ConfigurationPropertiesBean bean, Bindable<?> target) {
    ConfigurationProperties annotation = bean.getAnnotation();
    BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler();
    if (annotation.ignoreInvalidFields()) {
      handler = new IgnoreErrorsBindHandler(handler);
    }
    if (!annotation.ignoreUnknownFields()) {
      handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
    }
    Validator[] validators = validators(context, target).toArray(Validator[]::new);
    return advised(
        context, validators.length == 0 ? handler : new ValidationBindHandler(handler, validators));
  }

  /** Returns the application's advisors, and ignores failures: the values were checked before. */
  static BindHandler lenient(ApplicationContext context) {
    return advised(context, new IgnoreErrorsBindHandler());
  }

  /** Returns only the application's advisors. A failure ends the binding. */
  static BindHandler plain(ApplicationContext context) {
    return advised(context, BindHandler.DEFAULT);
  }

  private static BindHandler advised(ApplicationContext context, BindHandler plain) {
    BindHandler handler = plain;
    for (ConfigurationPropertiesBindHandlerAdvisor advisor :
        context
            .getBeanProvider(ConfigurationPropertiesBindHandlerAdvisor.class)
            .orderedStream()
            .toList()) {
      handler = advisor.apply(handler);
    }
    return handler;
  }

  private static List<Validator> validators(ApplicationContext context, Bindable<?> target) {
    List<Validator> validators = new ArrayList<>();
    Class<?> type = target.getType().toClass();
    if (context.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)) {
      validators.add(
          context.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class));
    }
    if (target.getAnnotation(Validated.class) != null
        && ClassUtils.isPresent("jakarta.validation.Validator", context.getClassLoader())) {
      validators.add(new JakartaValidator(context, type));
    }
    @Nullable Object instance = target.getValue() == null ? null : target.getValue().get();
    if (instance instanceof Validator own) {
      validators.add(own);
    } else if (Validator.class.isAssignableFrom(type)) {
      validators.add(
          Validator.forInstanceOf(
              type, (bound, errors) -> ((Validator) bound).validate(bound, errors)));
    }
    return validators;
  }

  /** Validator of the bean itself. Like Boot, it checks nested objects only with {@code Valid}. */
  private record JakartaValidator(ApplicationContext context, Class<?> type) implements Validator {
    @Override
    public boolean supports(Class<?> candidate) {
      return type.equals(candidate);
    }

    @Override
    public void validate(Object bound, Errors errors) {
      try (LocalValidatorFactoryBean validator = new LocalValidatorFactoryBean()) {
        validator.setApplicationContext(context);
        validator.setMessageInterpolator(new MessageInterpolatorFactory(context).getObject());
        validator.afterPropertiesSet();
        validator.validate(bound, errors);
      }
    }
  }
}
