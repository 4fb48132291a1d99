package io.metastore.app.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import io.metastore.support.ForwardingEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class EngineCheckTest {
  /** Provider of the memory engine whose method {@code open} each test replaces. */
  private record Changed(UnaryOperator<StorageEngine> change) implements StorageEngineProvider {
    private static StorageEngineProvider memory() {
      return ServiceLoader.load(StorageEngineProvider.class).stream()
          .map(ServiceLoader.Provider::get)
          .filter(provider -> provider.name().equals("memory"))
          .findFirst()
          .orElseThrow();
    }

    @Override
    public String name() {
      return "changed";
    }

    @Override
    public String version() {
      return "1";
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      return change.apply(memory().open(options));
    }

    @Override
    public void restore(Path checkpoint, Path directory) {
      memory().restore(checkpoint, directory);
    }
  }

  private static Optional<String> failure(UnaryOperator<StorageEngine> change) throws Exception {
    return EngineCheck.failure(new Changed(change));
  }

  @Test
  void engineThatWorksHasNoFailure() throws Exception {
    assertEquals(Optional.empty(), failure(engine -> engine));
  }

  /** Each open begins with an empty store, as if flushed data were lost. */
  @Test
  void engineThatForgetsIsFound() throws Exception {
    AtomicInteger opens = new AtomicInteger();
    StorageEngineProvider forgets =
        new StorageEngineProvider() {
          @Override
          public String name() {
            return "forgets";
          }

          @Override
          public String version() {
            return "1";
          }

          @Override
          public StorageEngine open(StorageOptions options) {
            Path directory = options.directory().resolve(String.valueOf(opens.incrementAndGet()));
            return Changed.memory().open(StorageOptions.of(create(directory)));
          }

          @Override
          public void restore(Path checkpoint, Path directory) {
            Changed.memory().restore(checkpoint, directory);
          }
        };
    assertEquals(Optional.of("what was committed is not read back"), EngineCheck.failure(forgets));
    assertEquals(2, opens.get());
  }

  /** Such an engine would stop all members at the first write to that keyspace. */
  @ParameterizedTest
  @EnumSource
  void engineThatLacksAKeyspaceIsFound(Keyspace lacking) throws Exception {
    assertEquals(
        Optional.of("no table for " + lacking), failure(engine -> without(lacking, engine)));
  }

  private static StorageEngine without(Keyspace lacking, StorageEngine engine) {
    WriteBatch.Visitor refusal =
        new WriteBatch.Visitor() {
          @Override
          public void put(Keyspace keyspace, byte[] key, byte[] value) {
            if (keyspace == lacking) {
              throw new StorageException("no table for " + keyspace);
            }
          }

          @Override
          public void delete(Keyspace keyspace, byte[] key) {}
        };
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("commit")) {
                ((WriteBatch) arguments[0]).forEach(refusal);
              }
              return method.invoke(engine, arguments);
            });
  }

  @Test
  void engineWithoutAKeyspaceStartsNoMember(@TempDir Path store) throws Exception {
    UnaryOperator<StorageEngine> outdated =
        engine ->
            new ForwardingEngine(engine) {
              @Override
              public StorageView view() {
                return new WithoutValues(super.view());
              }
            };
    EngineOptions options = new EngineOptions(new Changed(outdated), Map.of());
    StartException refusal = assertThrows(StartException.class, () -> options.open(store).close());
    assertTrue(refusal.toString().contains("cannot read the keyspace VALUES"), refusal::toString);
  }

  private record WithoutValues(StorageView view) implements StorageView {
    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      return view.get(known(keyspace), key);
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      return view.scan(known(keyspace), range, direction);
    }

    private static Keyspace known(Keyspace keyspace) {
      if (keyspace == Keyspace.VALUES) {
        throw new IllegalStateException("no table " + keyspace);
      }
      return keyspace;
    }

    @Override
    public void close() {
      view.close();
    }
  }

  private static Path create(Path directory) {
    try {
      return Files.createDirectory(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void libraryThatIsMissingIsNamedInOneLine() throws Exception {
    Optional<String> found =
        failure(
            engine -> {
              engine.close();
              throw new UnsatisfiedLinkError("no such library:\nlibtape.so");
            });
    assertEquals(Optional.of("java.lang.UnsatisfiedLinkError: no such library:"), found);
  }

  @Test
  void failureOfTheEngineIsItsMessage() throws Exception {
    Optional<String> found =
        failure(
            engine -> {
              engine.close();
              throw new StorageException("the tape is at its end");
            });
    assertEquals(Optional.of("the tape is at its end"), found);
  }
}
