package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.core.Engines;
import io.metastore.core.Texts;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.Seal;
import io.metastore.core.message.SealChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archive of a cluster that was sealed for some time. */
final class ArchivedSealTest {
  @TempDir private Path temp;

  private static List<Proposal> change(Seal.Builder expected, Seal.Builder next) {
    var change = SealChange.newBuilder().setExpected(expected).setNext(next);
    return List.of(
        Proposal.newBuilder().setMember(MemberCommand.newBuilder().setSeal(change)).build());
  }

  private static Seal.Builder sealedAt(long index) {
    return Seal.newBuilder().setSealed(true).setIndex(index);
  }

  @Test
  void writesAreRefusedUntilTheLatestSealEndsAlsoInARestore() throws IOException {
    Path archive = Files.createDirectory(temp.resolve("archive"));
    try (ArchiveRig rig = new ArchiveRig(temp.resolve("store"), archive, "value")) {
      rig.write(change(Seal.newBuilder(), sealedAt(0)));
      rig.write(change(sealedAt(1), sealedAt(0)));
      ArchiveSeries series = rig.begin();
      rig.snapshot(series);
      rig.write(change(sealedAt(1), Seal.newBuilder()));
      rig.write(List.of(Texts.put("refused", "value")));
      rig.write(change(sealedAt(2), Seal.newBuilder()));
      rig.write(List.of(Texts.put("taken", "value")));
      rig.part(series, ArchiveRig.MEMBER, 2, 6);

      try (StorageEngine engine = Engines.open(Files.createTempDirectory(temp, "restored"));
          ArchivedStore store =
              ArchivedStore.open(
                  series, RestorePoint.NEWEST, base -> ArchivedStore.fill(engine, base))) {
        assertEquals(2, store.revision());
      }
    }
  }
}
