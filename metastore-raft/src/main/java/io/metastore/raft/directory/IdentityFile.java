package io.metastore.raft.directory;

import io.metastore.raft.directory.DataDirectory.Identity;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Content of the file with the identity of a data directory's owner, and the directory's format.
 *
 * @param format format of the directory
 * @param release first release that reads the format; empty for {@link #INITIAL_FORMAT}
 */
record IdentityFile(Identity identity, int format, String release) {
  /** Format of a directory until its member raises it. */
  static final int INITIAL_FORMAT = 2;

  /** Highest format that this release reads. */
  static final int FORMAT_MAX = 3;

  /** Returns the content for a new directory. */
  static IdentityFile of(Identity identity) {
    return new IdentityFile(identity, INITIAL_FORMAT, "");
  }

  /**
   * Reads the file.
   *
   * @throws StartException if the file is damaged or has the format of a newer release
   */
  static IdentityFile read(Path file) throws IOException, StartException {
    Optional<byte[]> content = SealedFile.read(file);
    if (content.isEmpty()) {
      throw StartException.damaged(file + " is damaged");
    }
    Properties properties = new Properties();
    try (Reader reader = new StringReader(new String(content.get(), StandardCharsets.UTF_8))) {
      properties.load(reader);
    }
    int format = Integer.parseInt(properties.getProperty("format"));
    String release = properties.getProperty("release", "");
    if (format > FORMAT_MAX) {
      throw new StartException(
          "%s has format %d of a newer release, and this one reads formats up to %d: start %s"
              .formatted(
                  file,
                  format,
                  FORMAT_MAX,
                  release.isEmpty()
                      ? "the release that wrote it"
                      : "MetaStore " + release + " or later"));
    }
    Identity identity =
        new Identity(
            Long.parseUnsignedLong(properties.getProperty("cluster-id"), 16),
            Long.parseUnsignedLong(properties.getProperty("member-id"), 16),
            properties.getProperty("name"),
            properties.getProperty("storage"),
            founders(properties.getProperty("founders")),
            Boolean.parseBoolean(properties.getProperty("learner")));
    return new IdentityFile(identity, format, release);
  }

  private static Map<Long, String> founders(String text) {
    Map<Long, String> founders = new TreeMap<>();
    for (String founder : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      int at = founder.indexOf('@');
      founders.put(Long.parseUnsignedLong(founder, 0, at, 16), founder.substring(at + 1));
    }
    return founders;
  }

  /** Writes the file durably. After a crash it is either complete or missing. */
  void write(Path file) throws IOException {
    String text =
        "format=%s%ncluster-id=%s%nmember-id=%s%nname=%s%nstorage=%s%nfounders=%s%nlearner=%s%n"
            .formatted(
                format,
                MemberIds.hex(identity.clusterId()),
                MemberIds.hex(identity.memberId()),
                escaped(identity.name()),
                escaped(identity.storage()),
                identity.founders().entrySet().stream()
                    .map(founder -> MemberIds.hex(founder.getKey()) + "@" + founder.getValue())
                    .sorted()
                    .collect(Collectors.joining(",")),
                identity.learner());
    if (!release.isEmpty()) {
      text += "release=%s%n".formatted(escaped(release));
    }
    SealedFile.write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Escapes a value for {@link Properties#load}. */
  private static String escaped(String value) {
    String escaped =
        value
            .replace("\\", "\\\\")
            .replace("\n", "\\n")
            .replace("\r", "\\r")
            .replace("\t", "\\t")
            .replace("\f", "\\f");
    return escaped.startsWith(" ") ? "\\" + escaped : escaped;
  }
}
