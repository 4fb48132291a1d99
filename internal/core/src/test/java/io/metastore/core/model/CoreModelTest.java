package io.metastore.core.model;

import io.metastore.support.model.ModelCheck;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Test that compares core with the model of etcd, on each engine. */
final class CoreModelTest {
  @TempDir Path directory;

  @DisplayName("core gives the same answers as the model, also after crashes")
  @ParameterizedTest(name = "{0}")
  @CsvSource({"memory, 30", "rocksdb, 8"})
  @Tag("long")
  void everyAnswerIsTheModels(String engine, int programs) {
    compare(engine, programs);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"memory, 5", "rocksdb, 1"})
  void answersOfAFewProgramsAreTheModels(String engine, int programs) {
    compare(engine, programs);
  }

  private void compare(String engine, int programs) {
    AtomicInteger opened = new AtomicInteger();
    ModelCheck.run(
        "CoreModelTest, " + engine,
        programs,
        Member.LIMITS,
        () -> new CoreSubject(engine, directory.resolve("member-" + opened.incrementAndGet())));
  }
}
