package io.metastore.api;

/** Methods that {@link Range} had in earlier releases. */
sealed interface FormerRange permits Range {
  Range.Filter filter();

  /**
   * @deprecated use {@code filter().modified()}
   */
  @Deprecated
  default Range.Revisions modified() {
    return filter().modified();
  }

  /**
   * @deprecated use {@code filter().created()}
   */
  @Deprecated
  default Range.Revisions created() {
    return filter().created();
  }
}
