package io.metastore.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupSink;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.core.Texts;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmRequest.AlarmAction;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.MirrorClear;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorEnd;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.value.ProposalPacking;
import io.metastore.support.model.ModelCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Test that compares core with the model when every restart is a migration into a new store. */
@Tag("long")
final class MirrorModelTest {
  private static final long SOURCE = 3;
  private static final int PIECE_VERSIONS = 3;

  @TempDir Path directory;

  @DisplayName("a store that was a mirror answers as its source")
  @ParameterizedTest(name = "{0}")
  @CsvSource({"memory, 30", "rocksdb, 5"})
  void everyAnswerIsTheModels(String engine, int programs) {
    AtomicInteger opened = new AtomicInteger();
    ModelCheck.run(
        "MirrorModelTest, " + engine,
        programs,
        Member.LIMITS,
        () ->
            new CoreSubject(
                engine, directory.resolve("member-" + opened.incrementAndGet()), this::migrate));
  }

  private void migrate(PublishedView from, LogList log, StorageEngine to) throws IOException {
    long index = from.state().appliedIndex();
    if (index == 0) {
      return;
    }
    StoreSource source = new StoreSource(from, SOURCE);
    Path path = directory.resolve("snapshot.db");
    try (EtcdFileBuilder builder = new EtcdFileBuilder(source.header(), directory)) {
      source.copyTo(builder);
      try (InputStream stream = builder.open()) {
        Files.copy(stream, path, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Commands commands = new Commands();
    if (index % 2 == 0) {
      commands.proposals.add(Texts.finalizeUpgrade());
    }
    try (EtcdFile file = EtcdFile.open(path, true)) {
      commands.copy(file);
    }
    // The log continues at the same index, so the last entry has the commands that are left.
    try (StateMachine machine = StateMachine.open(to, LocalProposals.NONE)) {
      List<Proposal> left = commands.proposals;
      for (long at = 1; at < index && left.size() > 1; at++) {
        apply(machine, at, from.state().appliedTerm(), left.subList(0, 1));
        left = left.subList(1, left.size());
      }
      apply(machine, index, from.state().appliedTerm(), left);
      assertEquals(from.state(), machine.state());
    }
  }

  private static void apply(StateMachine machine, long index, long term, List<Proposal> proposals) {
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(7, index), proposals);
    machine.apply(List.of(new Commit(index, term, List.of(ByteBuffer.wrap(entry)))));
  }

  /** Commands that make a new store equal to a backup. */
  private static final class Commands implements BackupSink {
    private final List<Proposal> proposals = new ArrayList<>();
    private int commands;
    private MirrorPiece.Builder piece = empty();

    private static MirrorPiece.Builder empty() {
      return MirrorPiece.newBuilder().setPartial(true).setRevision(1);
    }

    void copy(EtcdFile file) throws IOException {
      BackupHeader header = file.header();
      add(
          MirrorCommand.newBuilder()
              .setClear(
                  MirrorClear.newBuilder()
                      .setCompactedRevision(header.getCompactedRevision())
                      .setPurgedRevision(header.getPurgedRevision())));
      file.copyTo(this);
      piece
          .setPartial(false)
          .setRevision(header.getRevision())
          .setCompactedRevision(header.getCompactedRevision());
      add(MirrorCommand.newBuilder().setPiece(piece));
      add(MirrorCommand.newBuilder().setEnd(MirrorEnd.getDefaultInstance()));
      for (AlarmMember alarm : header.getAlarmsList()) {
        proposals.add(
            Proposal.newBuilder()
                .setAlarm(
                    AlarmRequest.newBuilder()
                        .setAction(AlarmAction.ACTIVATE)
                        .setAlarm(alarm.getAlarm())
                        .setMemberID(alarm.getMemberID()))
                .build());
      }
    }

    private void add(MirrorCommand.Builder command) {
      Proposal proposal =
          Proposal.newBuilder().setMirror(command.setSource(SOURCE).setAfter(commands++)).build();
      proposals.add(commands % 2 == 0 ? ProposalPacking.pack(proposal) : proposal);
    }

    @Override
    public void lease(BackupLease lease) {
      piece.addLeases(lease);
    }

    @Override
    public void version(BackupVersion version) {
      piece.addVersions(version).setRevision(version.getKeyValue().getModRevision());
      if (piece.getVersionsCount() == PIECE_VERSIONS) {
        add(MirrorCommand.newBuilder().setPiece(piece));
        piece = empty();
      }
    }
  }
}
