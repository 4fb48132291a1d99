package io.metastore.raft.options;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.StorageException;
import io.metastore.raft.maintenance.DamageMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of what operators and supervisors learn about a failure. */
final class FileErrorsTest {
  /** A supervisor repeats a start after a failure of the disk, but not after damage. */
  @ParameterizedTest
  @CsvSource({
    "While pread offset 12584820 len 53: store/000014.sst: Input/output error, DISK",
    "While pread offset 12584820 len 53: store/000014.sst: Stale file handle, DISK",
    "While reading file sequentially: store/MANIFEST-000005: Input/output error, DISK",
    "block checksum mismatch in store/000014.sst, DATA"
  })
  void aReadErrorAtAStartIsAFailureOfTheDisk(String text, StartException.Kind kind) {
    StorageException failure = StorageException.damage("cannot read", new Exception(text));
    assertEquals(kind, FileErrors.kind(failure));
    assertEquals(kind, DamageMark.refusal(Path.of("data"), "it is alone", failure).kind());
  }

  @Test
  void aCauseWithoutAMessageLeavesTheDescriptionToItsEffect() {
    assertEquals(
        "no answer",
        FileErrors.describeRootCause(new IOException("no answer", new TimeoutException())));
  }
}
