package io.metastore.spring.config;

import io.metastore.spring.store.SetupException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.validation.FieldError;

/** Descriptions of the binder's failures. Unlike Boot's, they have no values. */
final class BindFailures {
  private BindFailures() {}

  static SetupException refusal(String subject, RuntimeException failure, BinderInput input) {
    Throwable cause = failure;
    while (!(cause instanceof BindException) && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return new SetupException(
        cause instanceof BindException invalid
            ? reason(invalid, input)
            : subject + " fails with " + cause.getClass().getName() + ".",
        "Correct the properties.");
  }

  private static String reason(BindException failure, BinderInput input) {
    List<String> reasons = new ArrayList<>();
    switch (NestedExceptionUtils.getMostSpecificCause(failure)) {
      case BindValidationException invalid ->
          invalid
              .getValidationErrors()
              .forEach(
                  error ->
                      reasons.add(
                          error.getObjectName()
                              + (error instanceof FieldError field ? "." + field.getField() : "")
                              + " is invalid: "
                              + Objects.toString(error.getDefaultMessage(), error.getCode())));
      case UnboundConfigurationPropertiesException unbound ->
          unbound.getUnboundProperties().forEach(it -> reasons.add(it.getName() + " is unknown"));
      default ->
          reasons.add(
              failure.getName()
                  + origin(failure.getName(), input)
                  + " is not a valid "
                  + failure.getTarget().getType());
    }
    return String.join("; ", reasons) + ".";
  }

  /** Finds the origin of a property, which the validating handler removes from the failure. */
  private static String origin(ConfigurationPropertyName name, BinderInput input) {
    try {
      for (ConfigurationPropertySource source : input.sources()) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        if (property != null) {
          return " (" + property.getOrigin() + ")";
        }
      }
    } catch (RuntimeException e) {
      // Jasypt throws here if it cannot decrypt the value.
      return " (" + e.getClass().getSimpleName() + ")";
    }
    return "";
  }
}
