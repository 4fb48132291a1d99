package io.metastore.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compiler of the C libraries that tests load into a member's process. */
public final class SharedLibrary {
  private static final String GCC = "/usr/bin/gcc";

  private SharedLibrary() {}

  /** Returns true if a C compiler is installed. */
  public static boolean canCompile() {
    return Files.isExecutable(Path.of(GCC));
  }

  /** Makes a library in a folder, which need not exist, and returns its file. */
  public static Path compile(Path folder, String name, String code)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    Path source = Files.writeString(folder.resolve(name + ".c"), code);
    Path library = folder.resolve(name + ".so");
    Process gcc =
        new ProcessBuilder(GCC, "-shared", "-fPIC", "-o", library.toString(), source.toString())
            .inheritIO()
            .start();
    if (gcc.waitFor() != 0) {
      throw new IllegalStateException("gcc failed on " + source);
    }
    return library;
  }
}
