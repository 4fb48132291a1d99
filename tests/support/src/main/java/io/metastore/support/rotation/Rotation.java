package io.metastore.support.rotation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Number that selects the faults of a build. One commit always has the same, so that its result
 * does not depend on luck, and the next commit has the next one.
 *
 * @param origin where the number comes from, in words
 */
public record Rotation(long number, String origin) {
  /** System property that sets the number. */
  public static final String PROPERTY = "metastore.it.rotation";

  /** Digits of a commit's id that make a number. */
  private static final int ID_DIGITS = 7;

  /** Returns the rotation of this build; empty for a developer's, whose faults are random. */
  public static Optional<Rotation> ofThisBuild() throws InterruptedException {
    Long given = Long.getLong(PROPERTY);
    if (given != null) {
      return Optional.of(new Rotation(given, "as requested"));
    }
    return System.getenv("CI") == null
        ? Optional.empty()
        : Optional.of(of(Path.of(".."), LocalDate.now(ZoneOffset.UTC)));
  }

  /** Returns the rotation of a source tree. Without a repository it changes daily. */
  public static Rotation of(Path root, LocalDate today) throws InterruptedException {
    return ofCommit(root).orElse(new Rotation(today.toEpochDay(), "the day, without a commit"));
  }

  private static Optional<Rotation> ofCommit(Path root) throws InterruptedException {
    // Git would also find a repository in which a source archive was unpacked.
    if (!Files.exists(root.resolve(".git"))) {
      return Optional.empty();
    }
    if (git(root, "rev-parse", "--is-shallow-repository").equals(Optional.of("true"))) {
      // Such a clone has the same number of commits each time.
      return git(root, "rev-parse", "HEAD")
          .map(id -> new Rotation(Long.parseLong(id, 0, ID_DIGITS, 16), "the commit's id"));
    }
    return git(root, "rev-list", "--count", "HEAD")
        .map(count -> new Rotation(Long.parseLong(count), "the number of commits"));
  }

  /** Returns the output of a command; empty if git is missing or fails. */
  public static Optional<String> git(Path folder, String... arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of("git", "-C", folder.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    // In a hook or a rebase these variables lead git to another repository than the folder's.
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    try {
      Process git = builder.start();
      String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return git.waitFor() == 0 ? Optional.of(output.strip()) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // the caller prints which number it uses instead
    }
  }
}
