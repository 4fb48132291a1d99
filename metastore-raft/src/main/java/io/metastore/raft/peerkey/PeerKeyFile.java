package io.metastore.raft.peerkey;

import com.google.protobuf.ByteString;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.Keyring;
import io.metastore.raft.transport.PeerKey;
import io.metastore.raft.transport.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/** The peer key in a data directory: its bytes in hexadecimal, and a word for its state. */
public final class PeerKeyFile {
  private static final String REQUIRED = "required";
  private static final String PROVISIONAL = "provisional";

  private PeerKeyFile() {}

  /** Puts the key of a directory on the keyring, if the directory has one. */
  public static void load(Path directory, Keyring keys) throws StartException {
    Optional<String[]> words = ClusterNote.PEER_KEY.read(directory).map(text -> text.split(" ", 2));
    if (words.isPresent()) {
      Secret secret = new Secret(ByteString.copyFrom(HexFormat.of().parseHex(words.get()[0])));
      keys.of(DataDirectory.owner(directory).orElseThrow().clusterId())
          .adopt(new PeerKey.Held(secret, words.get()[1].equals(REQUIRED)));
    }
  }

  /** Writes a key durably. */
  static void save(DataDirectory directory, PeerKey.Held key) throws IOException {
    String bytes = HexFormat.of().formatHex(key.secret().bytes().toByteArray());
    String text = bytes + " " + (key.required() ? REQUIRED : PROVISIONAL);
    ClusterNote.PEER_KEY.write(directory.path(), directory.identity().clusterId(), text);
  }
}
