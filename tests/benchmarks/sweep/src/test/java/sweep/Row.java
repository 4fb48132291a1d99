package sweep;

/**
 * One feature with one input, through one interface.
 *
 * @param clients threads that repeat the step; 0 for a step that can run only once after its setup
 */
record Row(Via via, String name, int clients, Setup setup) {

  /** The interfaces. */
  enum Via {
    GRPC,
    GATEWAY,
    REST,
    CLI,
    REMOTE,
    EMBEDDED
  }

  /** The work whose time is measured. */
  interface Step {
    void run() throws Exception;
  }

  /** The work before a measurement. */
  interface Setup {
    Step prepare(Subject subject) throws Exception;
  }

  /** Thrown by a setup if etcd lacks the feature. */
  static final class NotOffered extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
