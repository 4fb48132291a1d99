package io.metastore.api;

/** Methods that {@link Status} had in earlier releases. */
sealed interface FormerStatus permits Status {
  Status.Member member();

  Status.Raft raft();

  Status.Sizes sizes();

  /**
   * @deprecated use {@code member().version()}
   */
  @Deprecated
  default String version() {
    return member().version();
  }

  /**
   * @deprecated use {@code member().clusterId()}
   */
  @Deprecated
  default long clusterId() {
    return member().clusterId();
  }

  /**
   * @deprecated use {@code member().id()}
   */
  @Deprecated
  default long memberId() {
    return member().id();
  }

  /**
   * @deprecated use {@code member().learner()}
   */
  @Deprecated
  default boolean learner() {
    return member().learner();
  }

  /**
   * @deprecated use {@code raft().leaderId()}
   */
  @Deprecated
  default long leaderId() {
    return raft().leaderId();
  }

  /**
   * @deprecated use {@code raft().term()}
   */
  @Deprecated
  default long raftTerm() {
    return raft().term();
  }

  /**
   * @deprecated use {@code raft().committedIndex()}
   */
  @Deprecated
  default long raftIndex() {
    return raft().committedIndex();
  }

  /**
   * @deprecated use {@code raft().appliedIndex()}
   */
  @Deprecated
  default long raftAppliedIndex() {
    return raft().appliedIndex();
  }

  /**
   * @deprecated use {@code sizes().totalBytes()}
   */
  @Deprecated
  default long sizeBytes() {
    return sizes().totalBytes();
  }

  /**
   * @deprecated use {@code sizes().inUseBytes()}
   */
  @Deprecated
  default long sizeInUseBytes() {
    return sizes().inUseBytes();
  }
}
