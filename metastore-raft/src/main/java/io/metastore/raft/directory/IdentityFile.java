package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.storage.StorageException;
import io.metastore.raft.directory.DataDirectory.Identity;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Content of the file with the identity of a data directory's owner, and the directory's format.
 * Every later format must keep the file's checksum and the keys {@code format} and {@code release}.
 *
 * @param format format of the directory
 * @param release first release that reads the format; empty up to {@link #INITIAL_FORMAT}
 * @param migrating true if the directory has format 1 and some files are replaced already
 */
public record IdentityFile(Identity identity, int format, String release, boolean migrating) {
  /** Format of a new or migrated directory, until its member raises it. */
  public static final int INITIAL_FORMAT = 2;

  /** Highest format that this release reads. */
  static final int FORMAT_MAX = 4;

  // Not a number, so that the releases of both formats refuse the directory and leave it alone.
  private static final String MIGRATING = "1-to-2";

  // This format has no checksum. No damaged file of a later format has exactly these lines.
  private static final Pattern FORMAT_1 =
      Pattern.compile(
          "format=1\\Rcluster-id=HEX\\Rmember-id=HEX\\Rname=.*\\Rstorage=.*\\R"
                  .replace("HEX", "\\p{XDigit}{1,16}")
              + "founders=(?:\\p{XDigit}{1,16}@[^,\\n]*,?)*\\Rlearner=(?:true|false)\\R",
          Pattern.UNIX_LINES);

  /** Creates the content for a directory that is not being migrated. */
  IdentityFile(Identity identity, int format, String release) {
    this(identity, format, release, false);
  }

  /** Returns the content for a new directory. */
  static IdentityFile of(Identity identity) {
    return new IdentityFile(identity, INITIAL_FORMAT, "");
  }

  /** Returns the content with the member's present name. Format 1 changes only by its migration. */
  IdentityFile named(String name) {
    Identity renamed =
        new Identity(
            identity.clusterId(),
            identity.memberId(),
            name,
            identity.storage(),
            identity.founders(),
            identity.learner(),
            identity.replica());
    return format < INITIAL_FORMAT ? this : new IdentityFile(renamed, format, release);
  }

  /**
   * Reads the file of a data directory.
   *
   * @throws StartException if the file is damaged or has the format of a newer release
   */
  public static IdentityFile in(Path directory) throws IOException, StartException {
    return read(directory.resolve(DataDirectory.IDENTITY_FILE));
  }

  /** Records durably that an open directory of format 1 can only be migrated from now on. */
  public static void markMigrating(DataDirectory directory) throws IOException {
    new IdentityFile(directory.identity(), 1, "", true)
        .write(directory.path().resolve(DataDirectory.IDENTITY_FILE));
  }

  static IdentityFile read(Path file) throws IOException, StartException {
    Optional<byte[]> sealed = SealedFile.read(file);
    String text =
        new String(
            sealed.isPresent() ? sealed.get() : Files.readAllBytes(file), StandardCharsets.UTF_8);
    if (sealed.isEmpty() && !FORMAT_1.matcher(text).matches()) {
      throw StartException.damaged(file + " is damaged");
    }
    Properties properties = new Properties();
    try (Reader reader = new StringReader(text)) {
      properties.load(reader);
    }
    String written = properties.getProperty("format", "");
    String release = properties.getProperty("release", "");
    boolean migrating = written.equals(MIGRATING);
    if (!migrating && !written.matches("[1-" + FORMAT_MAX + "]")) {
      throw new StartException(
          String.valueOf(
              StorageException.newerFormat(file + " has format " + written, release).getMessage()));
    }
    int format = migrating ? 1 : Integer.parseInt(written);
    Identity identity =
        new Identity(
            Long.parseUnsignedLong(properties.getProperty("cluster-id"), 16),
            Long.parseUnsignedLong(properties.getProperty("member-id"), 16),
            properties.getProperty("name"),
            properties.getProperty("storage"),
            founders(properties.getProperty("founders")),
            Boolean.parseBoolean(properties.getProperty("learner")),
            Boolean.parseBoolean(properties.getProperty("replica")));
    return new IdentityFile(identity, format, release, migrating);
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
                migrating ? MIGRATING : format,
                MemberIds.hex(identity.clusterId()),
                MemberIds.hex(identity.memberId()),
                escaped(identity.name()),
                escaped(identity.storage()),
                identity.founders().entrySet().stream()
                    .map(founder -> MemberIds.hex(founder.getKey()) + "@" + founder.getValue())
                    .sorted()
                    .collect(Collectors.joining(",")),
                identity.learner());
    if (identity.replica()) {
      text += "replica=true%n".formatted();
    }
    if (!release.isEmpty()) {
      text += "release=%s%n".formatted(escaped(release));
    }
    SealedFile.write(file, text.getBytes(StandardCharsets.UTF_8));
    ClosedFolders.close(file);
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
