package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.core.Engines;
import io.metastore.core.Texts;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.MirrorClear;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorEnd;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.Proposal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archive of a cluster that was migrated from another one. */
final class ArchivedMirrorTest {
  @TempDir private Path temp;
  private int commands;

  private List<Proposal> command(MirrorCommand.Builder command) {
    return List.of(
        Proposal.newBuilder().setMirror(command.setSource(5).setAfter(commands++)).build());
  }

  private static MirrorCommand.Builder piece(long revision, boolean partial) {
    return MirrorCommand.newBuilder()
        .setPiece(
            MirrorPiece.newBuilder()
                .setRevision(revision)
                .setPartial(partial)
                .addVersions(
                    BackupVersion.newBuilder()
                        .setKeyValue(
                            KeyValue.newBuilder()
                                .setKey(Texts.bytes("key" + revision))
                                .setCreateRevision(revision)
                                .setModRevision(revision)
                                .setVersion(1))));
  }

  private long restored(ArchiveSeries series, RestorePoint point) throws IOException {
    try (StorageEngine engine = Engines.open(Files.createTempDirectory(temp, "restored"));
        ArchivedStore store =
            ArchivedStore.open(series, point, base -> ArchivedStore.fill(engine, base))) {
      return store.revision();
    }
  }

  @Test
  void aSnapshotOfAMirrorIsContinued() throws IOException {
    Path archive = Files.createDirectory(temp.resolve("archive"));
    try (ArchiveRig rig = new ArchiveRig(temp.resolve("store"), archive, "value")) {
      rig.write(command(MirrorCommand.newBuilder().setClear(MirrorClear.getDefaultInstance())));
      rig.write(command(piece(70, false)));
      ArchiveSeries series = rig.begin();
      rig.snapshot(series);
      // Refused, also when it is restored.
      rig.write(List.of(Texts.put("mine", "value")));
      rig.write(command(piece(71, true)));
      rig.part(series, ArchiveRig.MEMBER, 2, 4);
      assertThrows(BackupException.class, () -> restored(series, RestorePoint.NEWEST));
      rig.write(command(piece(72, false)));
      rig.write(command(MirrorCommand.newBuilder().setEnd(MirrorEnd.getDefaultInstance())));
      rig.write(List.of(Texts.put("mine", "value")));
      rig.part(series, ArchiveRig.MEMBER, 4, 7);
      assertEquals(73, restored(series, RestorePoint.NEWEST));
    }
  }
}
