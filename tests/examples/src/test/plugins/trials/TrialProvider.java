package trial;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceLoader;

/** Engine that tries a library when it opens, and then stores its data like the engine memory. */
public final class TrialProvider implements StorageEngineProvider {
  private static final String NAME = "@NAME@";

  @Override
  public String name() {
    return "with-" + NAME;
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    try {
      Path folder = Files.createTempDirectory(Path.of("").toAbsolutePath(), NAME);
      String read = Trial.writeAndRead(folder, "text");
      if (!read.equals("text")) {
        throw new IllegalStateException("has read " + read);
      }
    } catch (Exception e) {
      throw new IllegalStateException(NAME + " fails", e);
    }
    return memory().open(options);
  }

  @Override
  public void restore(Path checkpoint, Path directory) {
    memory().restore(checkpoint, directory);
  }

  private static StorageEngineProvider memory() {
    return ServiceLoader.load(StorageEngineProvider.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(provider -> provider.name().equals("memory"))
        .findFirst()
        .orElseThrow();
  }
}
