package io.metastore.spring.store;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Properties of the lock provider for ShedLock.
 *
 * @param prefix Prefix of the keys of ShedLock's locks.
 */
@ConfigurationProperties("metastore.shedlock")
public record ShedLockProperties(@DefaultValue("/shedlock/") String prefix) {
  /**
   * Reads the properties.
   *
   * @throws SetupException if a property is unknown or malformed
   */
  public static ShedLockProperties of(ConfigurableEnvironment environment) {
    return StrictBinding.bind(environment, ShedLockProperties.class);
  }
}
