package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.api.Bytes;
import io.metastore.app.http.HttpReply;
import io.metastore.app.prefix.LargestPrefixes;
import io.metastore.protocol.history.KeyTree;
import java.io.IOException;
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

  /**
   * Folder with its size.
   *
   * @param bytes size of the current versions; 0 if it is unknown
   * @param exact false if the size is estimated, and that of the history is unknown
   */
  private record Measured(KeyTree.Child folder, long bytes, long historyBytes, boolean exact) {}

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
    return keys.tree(store, prefix, Bytes.EMPTY, CHILDREN_MAX);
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
    List<Measured> sizes = folders.stream().map(folder -> measure(folder, counted)).toList();
    return ResponseJson.object(
        json -> {
          json.writeNumberField("keys", top.keys());
          json.writeBooleanField("complete", top.next().isEmpty());
          ResponseJson.objects(json, "prefixes", sizes, UsageResource::write);
          if (survey.isPresent()) {
            ResponseJson.objects(json, "largest", survey.get().largest(), UsageResource::writeRank);
          }
        });
  }

  private Measured measure(KeyTree.Child folder, Map<Bytes, SizeSurvey.FolderBytes> counted) {
    SizeSurvey.FolderBytes size = counted.getOrDefault(folder.path(), SizeSurvey.FolderBytes.NONE);
    if (size.current() > 0) {
      return new Measured(folder, size.current(), size.history(), /* exact= */ true);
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
    return new Measured(folder, Math.round(mean * folder.keys()), 0, /* exact= */ false);
  }

  private static void write(JsonGenerator json, Measured size) throws IOException {
    ResponseJson.bytes(json, "key", size.folder().path());
    json.writeNumberField("keys", size.folder().keys());
    if (size.bytes() > 0) {
      json.writeNumberField("bytes", size.bytes());
    }
    if (size.exact()) {
      json.writeNumberField("history_bytes", size.historyBytes());
    }
    json.writeBooleanField("exact", size.exact());
  }

  private static void writeRank(JsonGenerator json, LargestPrefixes.Ranked size)
      throws IOException {
    ResponseJson.bytes(json, "key", Bytes.copyOf(size.prefix().toByteArray()));
    json.writeBooleanField(
        "prefix", !size.single() || size.prefix().size() == SizeSurvey.KEY_BYTES_MAX);
    json.writeNumberField("bytes", size.bytes());
    json.writeNumberField("history_bytes", size.historyBytes());
  }
}
