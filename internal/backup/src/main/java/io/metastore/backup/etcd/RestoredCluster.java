package io.metastore.backup.etcd;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.metastore.backup.BackupException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Cluster for which {@code etcdutl snapshot restore} has made a data directory.
 *
 * <p>That command writes a log with one entry of term 1 for each member, and ends it with a
 * snapshot at the last entry. Whatever etcd does there appends a record. Source: {@code
 * saveWALAndSnap} in etcd's {@code etcdutl/snapshot/v3_snapshot.go}.
 *
 * @param id etcd's id of the cluster
 * @param owner name of the directory's member
 * @param members peer URLs by name
 */
public record RestoredCluster(long id, String owner, Map<String, List<URI>> members) {
  private static final long ENTRY_CHANGES_MEMBERS = 1;

  public RestoredCluster {
    members = Map.copyOf(members);
  }

  /** Reads a directory of etcd's log. Returns empty unless it is as a restore has left it. */
  public static Optional<RestoredCluster> read(Path wal) throws IOException {
    List<Path> files = EtcdDirectory.walFiles(wal);
    if (files.size() != 1) {
      return Optional.empty();
    }
    try (FileChannel channel = FileChannel.open(files.getFirst())) {
      return read(new WalFile(files.getFirst(), channel, null, false));
    }
  }

  private static Optional<RestoredCluster> read(WalFile file) throws IOException {
    Fields ids = Fields.of(ByteString.EMPTY);
    Map<String, List<URI>> members = new TreeMap<>();
    String owner = "";
    boolean complete = false;
    for (Optional<WalFile.Item> item = file.next(); item.isPresent(); item = file.next()) {
      long type = item.get().type();
      Fields fields = Fields.of(item.get().data());
      if (type == WalFile.METADATA) {
        ids = fields;
      } else if (type == WalFile.ENTRY) {
        if (fields.number(1) != ENTRY_CHANGES_MEMBERS || fields.number(2) != 1) {
          return Optional.empty();
        }
        Fields change = Fields.of(fields.bytes(4));
        String name = addMember(change.bytes(4), members);
        owner = change.number(3) == ids.number(1) ? name : owner;
      }
      complete = type == WalFile.SNAPSHOT && fields.number(1) == members.size();
    }
    return complete && members.containsKey(owner)
        ? Optional.of(new RestoredCluster(ids.number(2), owner, members))
        : Optional.empty();
  }

  /** Adds a member in JSON, and returns its name. */
  private static String addMember(ByteString member, Map<String, List<URI>> to) throws IOException {
    String name = "";
    List<URI> urls = new ArrayList<>();
    try (JsonParser json = new JsonFactory().createParser(member.toByteArray())) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token == JsonToken.VALUE_STRING && "name".equals(json.currentName())) {
          name = json.getText();
        } else if (token == JsonToken.START_ARRAY && "peerURLs".equals(json.currentName())) {
          while (json.nextToken() == JsonToken.VALUE_STRING) {
            urls.add(new URI(json.getText()));
          }
        }
      }
    } catch (URISyntaxException e) {
      throw new BackupException("etcd's WAL has a wrong peer URL: " + e.getMessage(), e);
    }
    to.put(name, List.copyOf(urls));
    return name;
  }
}
