package io.metastore.spring.actuate;

import io.metastore.spring.store.MetastoreProperties;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/** Mask for the store's password and token in Actuator's endpoints, even if these show values. */
@AutoConfiguration
@ConditionalOnClass(SanitizingFunction.class)
public final class PasswordMaskAutoConfiguration {
  PasswordMaskAutoConfiguration() {}

  /** Also masks by value: a secret may be in another variable, or on the command line. */
  @Bean
  SanitizingFunction metastorePasswordMask(ConfigurableEnvironment environment) {
    MetastoreProperties.Remote remote = MetastoreProperties.of(environment).remote();
    String password = remote == null ? null : remote.password();
    String token =
        Binder.get(environment).bind("metastore.auto-cluster.token", String.class).orElse("");
    return data ->
        data.getKey().matches("(?i)metastore.(remote.password|auto.?cluster.token)")
                || (password != null && String.valueOf(data.getValue()).contains(password))
                || (!token.isEmpty() && token.equals(data.getValue()))
            ? data.withSanitizedValue()
            : data;
  }
}
