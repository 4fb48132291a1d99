package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.core.message.BackupHeader;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnreadableBackupTest {
  private static final String REASON = "cannot read s3://b/p/file: HTTP 503 SlowDown";

  private record Throttled(BackupHeader header) implements BackupSource {
    @Override
    public void copyTo(BackupSink sink) throws IOException {
      throw new IOException(REASON);
    }
  }

  @Test
  void aFailureOfTheBucketIsNotOneOfTheDataDirectory(@TempDir Path temp) throws Exception {
    Path data = temp.resolve("data");
    NodeOptions options = new Fixture("format-2", "memory").alone(1, data);
    MemberRestore restore = new MemberRestore("n1", data, options.engine(), options.cluster());
    var backup = new Throttled(BackupHeader.newBuilder().setRevision(1).build());
    StartException refusal = assertThrows(StartException.class, () -> restore.run(backup, 0));
    assertEquals(REASON, refusal.getMessage());
    assertEquals(StartException.Kind.UNAVAILABLE, refusal.kind());
    assertFalse(Node.hasData(data));
  }
}
