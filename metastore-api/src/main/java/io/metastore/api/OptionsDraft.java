package io.metastore.api;

import io.metastore.api.OpenOptions.Maintenance;
import io.metastore.api.OpenOptions.Member;
import io.metastore.api.memory.MemoryBudget;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Components of {@link OpenOptions} while some of them change. Belongs to one thread. */
final class OptionsDraft {
  @Nullable Path directory;
  String storage = "memory";
  Map<String, String> storageSettings = Map.of();
  Member member = Member.alone();
  @Nullable InetSocketAddress clients;
  Duration requestTimeout = ConnectOptions.REQUEST_TIMEOUT;
  Maintenance maintenance = Maintenance.none();
  long memoryBytes = heap();
  int keyBytesMax;

  /** Returns the default memory budget. */
  static long heap() {
    return MemoryBudget.ofHeap().bytes();
  }

  /** Returns a changed copy of options. */
  static OpenOptions edit(OpenOptions options, Consumer<OptionsDraft> change) {
    OptionsDraft draft = new OptionsDraft();
    draft.directory = options.directory().orElse(null);
    draft.storage = options.storage();
    draft.storageSettings = options.storageSettings();
    draft.member = options.member();
    draft.clients = options.clients().orElse(null);
    draft.requestTimeout = options.requestTimeout();
    draft.maintenance = options.maintenance();
    draft.memoryBytes = options.memoryBytes();
    draft.keyBytesMax = options.keyBytesMax();
    change.accept(draft);
    return draft.options();
  }

  void storage(String name, Map<String, String> settings) {
    storage = name;
    storageSettings = settings;
  }

  void history(Duration time, long revisions) {
    maintenance =
        new Maintenance(time, revisions, maintenance.quotaBytes(), maintenance.autoDisarm());
  }

  void quota(long bytes) {
    maintenance =
        new Maintenance(
            maintenance.history(), maintenance.revisions(), bytes, maintenance.autoDisarm());
  }

  /** Returns the options, which checks them. */
  OpenOptions options() {
    return new OpenOptions(
        Optional.ofNullable(directory),
        storage,
        storageSettings,
        member,
        Optional.ofNullable(clients),
        requestTimeout,
        maintenance,
        memoryBytes,
        keyBytesMax);
  }
}
