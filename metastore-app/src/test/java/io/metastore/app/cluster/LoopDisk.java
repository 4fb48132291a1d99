package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.file.DurableFiles;
import io.metastore.app.Command;
import io.metastore.support.Installed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@link SmallDisk} with a real file system on a loop device, whose power can be cut. The kernel
 * frees the device when the last process that sees the disk has ended. Not thread-safe.
 */
final class LoopDisk implements AutoCloseable {
  static final List<String> FILE_SYSTEMS = List.of("ext4", "xfs");

  /**
   * Enters the mount of this disk. The commands after it would stop any file system, so they use
   * the same open directory as this check.
   */
  private static final String ENTER =
      """
      cd "$MOUNT"
      if ! device=$(mountpoint --fs-devno .) ||
        ! [ "$(cat "/sys/dev/block/$device/loop/backing_file")" -ef "$IMAGE" ]; then
        echo "$MOUNT is not the mount of $IMAGE" >&2
        exit 1
      fi
      """;

  /** Ends all writing, and flushes neither data nor journal. ext4 has the same ioctl as XFS. */
  private static final String SHUT_DOWN = ENTER + "xfs_io -x -c shutdown .";

  /** Thaws at the end of its input, and so also if the test is killed. */
  private static final String FREEZE =
      ENTER
          + "trap '' HUP INT TERM; fsfreeze --freeze .; echo frozen || true; cat; fsfreeze --unfreeze .";

  private final Path folder;
  private final SmallDisk disk;

  private LoopDisk(Path folder, SmallDisk disk) {
    this.folder = folder;
    this.disk = disk;
  }

  /** Makes a disk in an existing folder. Skips the test if the machine cannot. */
  static LoopDisk create(Path parent, String fileSystem) throws IOException, InterruptedException {
    Installed.require(Path.of("/sbin/mkfs.ext4"), "e2fsprogs");
    Installed.require(Path.of("/usr/sbin/xfs_io"), "xfsprogs");
    Path folder = parent.toRealPath();
    // A small ext4 would have smaller blocks than a usual one.
    String options = fileSystem.equals("ext4") ? " -b 4096" : "";
    run(
        List.of(),
        folder,
        "truncate --size=512M image; mkfs." + fileSystem + options + " -q image");
    Optional<SmallDisk> disk =
        SmallDisk.mount(
            folder.resolve("disk"), fileSystem, "loop", folder.resolve("image").toString());
    assumeTrue(disk.isPresent(), "needs root, loop devices, and a kernel with " + fileSystem);
    return new LoopDisk(folder, disk.orElseThrow());
  }

  /**
   * Returns the command prefix of a process that sees the disk and ends with its starting thread.
   */
  List<String> wrapper() {
    return Stream.concat(disk.wrapper().stream(), Stream.of("setpriv", "--pdeathsig=KILL"))
        .toList();
  }

  /** Returns a path on the disk, for a process with the {@link #wrapper}. */
  Path inside(String name) {
    return folder.resolve("disk").resolve(name);
  }

  /** Returns a path on the disk, for this process. */
  Path outside(String name) {
    return disk.directory().resolve(name);
  }

  /** Makes all changes of names durable, as the sync of any other program may do. */
  void commitJournal() throws IOException {
    DurableFiles.syncContent(Files.createTempFile(disk.directory(), "neighbour", ""));
  }

  /** Cuts the power. Refuses if the directory is not the mount of this disk's loop device. */
  void cut() throws IOException, InterruptedException {
    run(SHUT_DOWN);
    // The exit code of xfs_io does not tell in all its versions.
    assertThrows(IOException.class, this::commitJournal, "the disk still works");
  }

  /** Makes every write wait until the result is closed. */
  AutoCloseable freeze() throws IOException {
    Process holder =
        Command.prepare(folder, variables(folder), command(disk.wrapper(), FREEZE))
            .redirectErrorStream(true)
            .start();
    assertEquals("frozen", holder.inputReader().readLine());
    return () -> {
      holder.getOutputStream().close();
      assertEquals(0, holder.waitFor(), "the disk is still frozen");
    };
  }

  /** Mounts what has reached the device. No file may be open. */
  void remount() throws IOException, InterruptedException {
    run("umount \"$MOUNT\"; mount -o loop \"$IMAGE\" \"$MOUNT\"");
  }

  /** Runs a script that sees the disk, with the variables MOUNT and IMAGE. */
  void run(String script) throws IOException, InterruptedException {
    run(disk.wrapper(), folder, script);
  }

  private static void run(List<String> wrapper, Path folder, String script)
      throws IOException, InterruptedException {
    Command result = Command.run(folder, variables(folder), command(wrapper, script));
    if (result.exitCode() != 0) {
      throw new IOException("a command for the disk has failed: " + result);
    }
  }

  private static Map<String, String> variables(Path folder) {
    return Map.of(
        "PATH",
        "/usr/sbin:/usr/bin:/sbin:/bin",
        "MOUNT",
        folder.resolve("disk").toString(),
        "IMAGE",
        folder.resolve("image").toString());
  }

  private static String[] command(List<String> wrapper, String script) {
    return Stream.concat(wrapper.stream(), Stream.of("sh", "-ec", script)).toArray(String[]::new);
  }

  @Override
  public void close() {
    disk.close();
  }
}
