package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.protocol.history.BatchedWrites;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore put}. */
@Command(name = "put", description = "Write a key.")
final class KeyPutCommand extends ConnectedCommand {
  private static final int VALUE_BYTES_MAX = 64 << 20;

  @Mixin private KeySyntax syntax = new KeySyntax();

  @Parameters(index = "0", paramLabel = "<key>", description = "The key.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "<value>",
      description = "The value. Default: the exact bytes of standard input.")
  private @Nullable String text;

  @Option(names = "--lease", paramLabel = "<id>", description = "Attach the key to a lease.")
  private @Nullable String lease;

  @Option(
      names = "--ttl",
      paramLabel = "<duration>",
      description = "Attach the key to a new lease that ends after this time.")
  private @Nullable String ttl;

  @Mixin private NoLeaseFlag noLease = new NoLeaseFlag();

  @Option(
      names = "--if-rev",
      paramLabel = "<revision>",
      description =
          "Write only if the last put was in this revision; 0: only if the key is absent.")
  private @Nullable Long expected;

  void select(String typedKey, @Nullable String typedValue) {
    key = typedKey;
    text = typedValue;
  }

  @Override
  String permission() {
    String access = expected == null ? "write" : "readwrite";
    return lease == null
        ? Remedies.keys(access, syntax.key(key), false)
        : Remedies.eachKey(access, "of the lease and for this key");
  }

  @Override
  int run(Metastore store) throws IOException {
    if (lease != null && ttl != null) {
      throw CommandFailure.usage("--lease and --ttl exclude each other");
    }
    boolean keepsLease = lease == null && ttl == null;
    if (noLease.isSet() && !keepsLease) {
      throw CommandFailure.usage("--no-lease excludes --lease and --ttl");
    }
    Bytes value = value();
    Put put = Put.of(syntax.key(key), value);
    if (lease != null) {
      put = put.withLease(Notation.parseId(lease));
    } else if (ttl != null) {
      put = put.withLease(store.grantLease(0, Notation.ttl("--ttl", ttl)));
    }
    long revision;
    if (expected != null) {
      boolean keeps = keepsLease && !noLease.isSet() && expected != 0;
      revision = putIf(store, keeps ? put.keepingLease() : put, expected);
    } else if (keepsLease) {
      BatchedWrites writes = new BatchedWrites(store, written -> {});
      writes.add(noLease.put(put.key(), value));
      revision = writes.finish().revision();
      NoLeaseFlag.noteKept(out(), writes);
    } else {
      revision = store.put(put).revision();
    }
    out()
        .result(
            new OutputRow().with("revision", revision), "Written in revision " + revision + ".");
    return 0;
  }

  private static long putIf(Metastore store, Put put, long revision) {
    TxnResult result =
        store.txn(
            Txn.when(Compare.modRevision(Keys.one(put.key())).equalTo(revision))
                .then(put)
                .otherwise(Range.of(put.key()).keysOnly()));
    if (!result.succeeded()) {
      String state =
          result
              .range(0)
              .first()
              .map(now -> "was last changed in revision " + now.modRevision())
              .orElse("is absent");
      throw new CommandFailure(ExitCodes.CONFLICT, "not written, because the key " + state);
    }
    return result.revision();
  }

  private Bytes value() throws IOException {
    if (text != null) {
      return Bytes.of(text);
    }
    if (streams().isInteractive()) {
      out().note("Type the value, and end it with Ctrl-D.");
    }
    byte[] bytes = streams().in().readNBytes(VALUE_BYTES_MAX + 1);
    if (bytes.length > VALUE_BYTES_MAX) {
      throw CommandFailure.usage("the value is larger than " + Notation.size(VALUE_BYTES_MAX));
    }
    if (bytes.length == 0) {
      // Most often the command before the pipe has failed.
      throw CommandFailure.usage("standard input is empty; for an empty value, give '' as <value>");
    }
    return Bytes.copyOf(bytes);
  }
}
