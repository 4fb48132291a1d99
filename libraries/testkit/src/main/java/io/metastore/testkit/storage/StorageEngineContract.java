package io.metastore.testkit.storage;

import io.metastore.api.storage.StorageEngineProvider;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Nested;

/**
 * Contract tests of the storage SPI. An engine's test class extends this one and names the engine's
 * provider.
 */
public abstract class StorageEngineContract {
  /** Creates the contract; for subclasses only. */
  protected StorageEngineContract() {}

  /**
   * Returns the provider of the engine under test, either always the same or a new one. Its class
   * needs a constructor without parameters, by which child processes create their own.
   */
  protected abstract StorageEngineProvider provider();

  /**
   * Returns whether a file in the engine's directory is part of the data. The tests damage such
   * files, and check that a refused {@code open} does not change them. An engine must return false
   * for its lock file and its log file, if it has them.
   */
  protected boolean isData(Path file) {
    return true;
  }

  /**
   * Returns invalid values by the names of their settings. Each is tested on its own and must be
   * refused. Empty when the engine has no settings.
   */
  protected Map<String, String> badSettings() {
    return Map.of();
  }

  @Nested
  final class Commits extends CommitContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class Views extends ViewContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class Scans extends ScanContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class Durability extends DurabilityContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }

    @Override
    boolean isData(Path file) {
      return StorageEngineContract.this.isData(file);
    }
  }

  @Nested
  final class Checkpoints extends CheckpointContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }

    @Override
    boolean isData(Path file) {
      return StorageEngineContract.this.isData(file);
    }
  }

  @Nested
  final class Verification extends VerificationContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }

    @Override
    boolean isData(Path file) {
      return StorageEngineContract.this.isData(file);
    }
  }

  @Nested
  final class Opening extends OpeningContract {
    @Override
    Map<String, String> badSettings() {
      return StorageEngineContract.this.badSettings();
    }

    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }

    @Override
    boolean isData(Path file) {
      return StorageEngineContract.this.isData(file);
    }
  }

  @Nested
  final class Concurrency extends ConcurrencyContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class Crashes extends CrashContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class Closing extends ClosingContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class Faults extends FaultContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class Threads extends ThreadContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }

  @Nested
  final class AgainstModel extends ModelContract {
    @Override
    StorageEngineProvider provider() {
      return StorageEngineContract.this.provider();
    }
  }
}
