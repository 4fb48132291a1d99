package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.api.Bytes;
import io.metastore.app.http.HttpReply;
import io.metastore.app.prefix.LargestPrefixes;
import io.metastore.protocol.history.KeyTree;
import io.metastore.protocol.history.ReadableKeys;
import io.metastore.tools.terminal.OutputRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resource {@code /usage/{key}}: the folders of a prefix with their keys and bytes.
 *
 * <p>Without the parameter {@code full}, the work is bounded whatever the size of the store.
 * Numbers of keys come from the count index, and bytes from a {@link SizeSurvey}. If that gives up,
 * the bytes of a folder are estimated from its first keys, and all samples share one {@link
 * ScanBudget}. A folder with most of the keys, such as {@code /registry/}, is replaced by its own
 * folders.
 */
final class UsageResource {
  private static final int CHILDREN_MAX = 100;
  private static final int DEPTH_MAX = 3;
  private static final int SAMPLE_KEYS_MAX = 100;

  private final CallerStore store;
  private final ReadableKeys keys;
  private final ScanBudget budget = new ScanBudget();

  private UsageResource(CallerStore store, ReadableKeys keys) {
    this.store = store;
    this.keys = keys;
  }

  /** Answers GET. */
  static void read(ApiRequest request) {
    boolean full = request.parameters().only("full").flag("full");
    Bytes prefix = request.key();
    request.work(store -> new UsageResource(store, store.readable(prefix, 0)).of(prefix, full));
  }

  private KeyTree children(Bytes prefix) {
    return keys.tree(store::readKept, prefix, Bytes.EMPTY, CHILDREN_MAX);
  }

  private static List<KeyTree.Child> folders(KeyTree tree) {
    return tree.children().stream().filter(KeyTree.Child::isFolder).toList();
  }

  private HttpReply of(Bytes prefix, boolean full) {
    KeyTree top = children(prefix);
    List<KeyTree.Child> folders = new ArrayList<>(folders(top));
    Comparator<KeyTree.Child> largestFirst = Comparator.comparingLong(folder -> -folder.keys());
    folders.sort(largestFirst);
    for (int depth = 0; depth < DEPTH_MAX; depth++) {
      if (folders.isEmpty() || 2 * folders.getFirst().keys() <= top.keys()) {
        break;
      }
      KeyTree inner = children(folders.getFirst().path());
      long inFolders = folders(inner).stream().mapToLong(KeyTree.Child::keys).sum();
      if (inner.next().isPresent() || 2 * inFolders <= inner.keys()) {
        break; // its folders would leave out most of it
      }
      folders.removeFirst();
      folders.addAll(folders(inner));
      folders.sort(largestFirst);
    }
    Optional<SizeSurvey> survey =
        full || top.keys() <= SizeSurvey.RECORDS_MAX
            ? SizeSurvey.of(store, keys, folders.stream().map(KeyTree.Child::path).toList(), full)
            : Optional.empty();
    Map<Bytes, SizeSurvey.FolderBytes> counted = survey.map(SizeSurvey::folders).orElse(Map.of());
    List<OutputRow> sizes = folders.stream().map(folder -> measure(folder, counted)).toList();
    OutputRow usage =
        new OutputRow()
            .with("keys", top.keys())
            .with("complete", top.next().isEmpty())
            .with("prefixes", sizes);
    survey.ifPresent(
        all -> usage.with("largest", Lists.transform(all.largest(), UsageResource::rank)));
    return ResponseJson.object(usage);
  }

  /** Returns the size of a folder: an exact one with its history, or else an estimate without. */
  private OutputRow measure(KeyTree.Child folder, Map<Bytes, SizeSurvey.FolderBytes> counted) {
    OutputRow row = new OutputRow().with("key", folder.path()).with("keys", folder.keys());
    SizeSurvey.FolderBytes size = counted.getOrDefault(folder.path(), SizeSurvey.FolderBytes.NONE);
    if (size.current() > 0) {
      return row.with("bytes", size.current())
          .with("history_bytes", size.history())
          .with("exact", true);
    }
    int keysBefore = budget.keys();
    long bytesBefore = budget.bytes();
    if (budget.hasRoom()) {
      keys.below(folder.path())
          .scan(
              store.typed(),
              range -> range.limit(SAMPLE_KEYS_MAX),
              entry -> {
                budget.spend(entry);
                return budget.hasRoom();
              });
    }
    int sampled = budget.keys() - keysBefore;
    double mean = (double) (budget.bytes() - bytesBefore) / Math.max(1, sampled);
    long bytes = Math.round(mean * folder.keys());
    return row.with("bytes", bytes > 0 ? bytes : null).with("exact", false);
  }

  private static OutputRow rank(LargestPrefixes.Ranked size) {
    return new OutputRow()
        .with("key", size.prefix())
        .with("prefix", !size.single() || size.prefix().size() == SizeSurvey.KEY_BYTES_MAX)
        .with("bytes", size.bytes())
        .with("history_bytes", size.historyBytes());
  }
}
