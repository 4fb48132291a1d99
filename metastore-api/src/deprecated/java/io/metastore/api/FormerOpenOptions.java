package io.metastore.api;

/** Methods that {@link OpenOptions} had in earlier releases. */
sealed interface FormerOpenOptions permits OpenOptions {
  OpenOptions.Maintenance maintenance();

  OpenOptions withMaintenance(OpenOptions.Maintenance other);

  /**
   * @deprecated use {@code maintenance()}
   */
  @Deprecated
  default OpenOptions.Upkeep upkeep() {
    OpenOptions.Maintenance limits = maintenance();
    return new OpenOptions.Upkeep(
        limits.history(), limits.revisions(), limits.quotaBytes(), limits.autoDisarm());
  }

  /**
   * @deprecated use {@code withMaintenance}
   */
  @Deprecated
  default OpenOptions withUpkeep(OpenOptions.Upkeep other) {
    return withMaintenance(current(other));
  }

  /**
   * @deprecated only the deprecated methods need this
   */
  @Deprecated
  static OpenOptions.Maintenance current(OpenOptions.Upkeep former) {
    return new OpenOptions.Maintenance(
        former.history(), former.revisions(), former.quotaBytes(), former.recovers());
  }
}
