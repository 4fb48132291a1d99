package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Check that the image has the programs that messages name. It has the fewest programs of all
 * packages, and each of its tools is on every Linux machine.
 */
class AdvisedProgramsTest {
  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*)\"");

  /** The word after the usual introduction of a command, or the name of a common program. */
  private static final Pattern PROGRAM =
      Pattern.compile(
          "(?<=\\brun: |\\brun as root: |\\brun `)[a-z][\\w-]*|(?<=\\brun )bin/[\\w-]+"
              + "|(?<![\\w/.-])(?:apk|apt|chgrp|chmod|chown|cp|curl|docker|etcdctl|etcdutl|gunzip|jcmd"
              + "|journalctl|jq|keytool|kubectl|ln|lsof|mkdir|mv|netstat|openssl|rm|rmdir|sudo|sysctl"
              + "|systemctl|unzip|wget)(?= )");

  /** These messages speak of another machine, or of the program that has made the input. */
  private static final List<String> ELSEWHERE =
      List.of(
          "EncryptedKey.java: openssl",
          "EtcdDirectory.java: etcdctl",
          "ImportCommand.java: etcdctl",
          "KeyFileParser.java: etcdctl",
          "NativeLibrary.java: apk",
          "OwnCertificate.java: openssl",
          "Parameters.java: curl",
          "SnapshotRestoreCommand.java: etcdctl",
          "UserResource.java: curl");

  @Test
  void theImageHasEveryProgramThatAMessageNames() throws IOException {
    SourceTree tree = SourceTree.find();
    Matcher tools =
        Pattern.compile("for name in (sh [^;]*);")
            .matcher(tree.read(Path.of("packaging/image/build")));
    assertTrue(tools.find(), "the image's list of tools has moved");
    Set<String> present = new TreeSet<>(List.of(tools.group(1).split("[\\s\\\\]+", -1)));
    present.add("metastore");

    Set<String> missing = new TreeSet<>();
    for (Path file : tree.mainJava()) {
      if (!file.startsWith("libraries/testkit") && !file.startsWith("tests")) {
        PROGRAM
            .matcher(texts(tree.read(file)))
            .results()
            .filter(program -> !present.contains(program.group()))
            .forEach(program -> missing.add(file.getFileName() + ": " + program.group()));
      }
    }
    assertEquals(ELSEWHERE, List.copyOf(missing), "add the program to packaging/image/build");
  }

  /** Returns the string literals of a source file, one to a line. A sum of literals is one. */
  private static String texts(String source) {
    return LITERAL
        .matcher(source.replaceAll("\"\\s*\\+\\s*\"", ""))
        .results()
        .map(literal -> literal.group(1))
        .collect(Collectors.joining("\n"));
  }
}
