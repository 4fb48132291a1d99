package io.metastore.backup.location;

import io.metastore.api.destination.BackupTarget;
import io.metastore.api.destination.BackupTargetProvider;
import io.metastore.api.file.DurableFiles;
import io.metastore.backup.DiskRoom;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * File or folder in a target of backups. Immutable.
 *
 * @param path name relative to the target; empty for the target itself
 * @param options the query of a bucket's address, with its question mark; otherwise empty
 */
public record Location(BackupTarget target, String path, String options) {
  /** End of the names of files that a killed writer may leave in a directory. */
  public static final String UNFINISHED = ".part";

  /** Creates a location in a target whose address has no options. */
  public Location(BackupTarget target, String path) {
    this(target, path, "");
  }

  /** Returns a directory as a target. */
  public static Location of(Path directory) {
    return new Location(new DirectoryTarget(directory, DurableFiles::rename), "");
  }

  /**
   * Returns the target at an address, without contacting it.
   *
   * @throws IllegalArgumentException if the address is malformed, or its module is missing
   */
  public static Location of(URI address) {
    String scheme = address.getScheme();
    if (scheme == null) {
      return of(Path.of(address.getPath()));
    }
    if (scheme.equalsIgnoreCase("file")) {
      return of(Path.of(address));
    }
    // A bucket refuses secrets in its address. The options of other targets may have some.
    String shown = scheme.equalsIgnoreCase("s3") ? options(address) : "";
    return Stream.of(
            Location.class.getClassLoader(), Thread.currentThread().getContextClassLoader())
        .flatMap(loader -> ServiceLoader.load(BackupTargetProvider.class, loader).stream())
        .map(ServiceLoader.Provider::get)
        .filter(provider -> provider.scheme().equalsIgnoreCase(scheme))
        .findFirst()
        .map(provider -> new Location(provider.open(address), "", shown))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    scheme.equalsIgnoreCase("s3")
                        ? "s3:// needs metastore-backup-s3 on the class path or module path"
                        : "a target is a directory or s3://bucket/prefix, not " + scheme + "://"));
  }

  /** Returns a local file. */
  public static Location ofFile(Path file) {
    return of(file.resolveSibling("")).resolve(String.valueOf(file.getFileName()));
  }

  /** Returns the file at an address, whose path has the file's name after the last slash. */
  public static Location ofFile(URI file) {
    String path = file.getRawPath();
    int name = path.lastIndexOf('/') + 1;
    String folder =
        file.getScheme()
            + "://"
            + Objects.toString(file.getRawAuthority(), "")
            + path.substring(0, name);
    return of(URI.create(folder + options(file))).resolve(path.substring(name));
  }

  private static String options(URI address) {
    return address.getRawQuery() == null ? "" : "?" + address.getRawQuery();
  }

  /** Returns a file or folder in this folder. */
  public Location resolve(String name) {
    return new Location(target, path.isEmpty() ? name : path + "/" + name, options);
  }

  /** Returns another file in the folder of this one. */
  public Location sibling(String name) {
    return new Location(target, path.substring(0, path.lastIndexOf('/') + 1) + name, options);
  }

  /** Returns the last part of the name. */
  public String name() {
    if (target instanceof DirectoryTarget directory) {
      return String.valueOf(directory.resolve(path).toAbsolutePath().normalize().getFileName());
    }
    String whole = toString();
    return whole.substring(whole.lastIndexOf('/') + 1);
  }

  /** Lists this folder, sorted by name. */
  public List<BackupTarget.Entry> list() throws IOException {
    return list("");
  }

  /** Lists the names with a prefix in this folder, sorted. */
  public List<BackupTarget.Entry> list(String prefix) throws IOException {
    return target.list(path, prefix).stream()
        .sorted(Comparator.comparing(BackupTarget.Entry::name))
        .toList();
  }

  /** Returns the unfinished files that nobody has written for a day, by the clock of the target. */
  public List<BackupTarget.Entry> abandoned() throws IOException {
    return olderThan(list(), Duration.ofDays(1))
        .filter(file -> file.name().endsWith(UNFINISHED))
        .toList();
  }

  /** Returns the files that were written some time before the newest one. */
  public static Stream<BackupTarget.Entry> olderThan(
      Collection<BackupTarget.Entry> files, Duration age) {
    Instant newest =
        files.stream()
            .map(BackupTarget.Entry::modified)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH);
    return files.stream().filter(file -> file.modified().plus(age).isBefore(newest));
  }

  /** See {@link BackupTarget#read}. */
  public InputStream read() throws IOException {
    return target.read(path);
  }

  /** See {@link BackupTarget#write}. */
  public BackupTarget.Upload write() throws IOException {
    return target.write(path);
  }

  /** See {@link BackupTarget#create}. */
  public boolean create(byte[] content) throws IOException {
    return target.create(path, content);
  }

  /** See {@link BackupTarget#delete}. */
  public void delete() throws IOException {
    target.delete(path);
  }

  /** Throws if the target is known to lack the room for some bytes. */
  public void requireRoom(long bytes) throws IOException {
    if (target instanceof DirectoryTarget directory) {
      new DiskRoom(directory.resolve("")).take(bytes);
    }
  }

  /** Returns how much must be freed before some bytes fit; 0 if they fit, or that is unknown. */
  public long lackingBytes(long bytes) {
    return target instanceof DirectoryTarget directory
        ? new DiskRoom(directory.resolve("")).lackingBytes(bytes)
        : 0;
  }

  /** Returns what a person must type to reach this place. Without its options, that is Amazon. */
  public String address() {
    return this + options;
  }

  @Override
  public String toString() {
    return target instanceof DirectoryTarget directory
        ? directory.resolve(path).toString()
        : target.toString().replaceFirst("/$", "") + (path.isEmpty() ? "" : "/" + path);
  }
}
