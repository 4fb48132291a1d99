package io.metastore.tidy;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Check that the commands of the README and of the manual, and the scripts that they run, need
 * nothing that a Mac lacks: its tools are those of BSD, and its openssl is LibreSSL 3.3.
 */
class PortableCommandsTest {
  /** The options that mean the same to GNU and to BSD. No long option does. */
  private static final Map<String, String> OPTIONS =
      Map.ofEntries(
          entry("awk", "Ffv"),
          entry("base64", ""),
          entry("cat", "n"),
          entry("chgrp", "Rh"),
          entry("chmod", "R"),
          entry("chown", "Rh"),
          entry("cp", "LPRafpr"),
          entry("cut", "bcdfs"),
          entry("date", "u"),
          entry("df", "Phk"),
          entry("du", "hks"),
          entry("grep", "EFcefilnoqrsvwx"),
          entry("head", "cn"),
          entry("ln", "fns"),
          entry("ls", "1Aadlrt"),
          entry("mkdir", "mp"),
          entry("mktemp", "d"),
          entry("mv", "fin"),
          entry("readlink", "f"),
          entry("rm", "Rfr"),
          entry("sed", "Een"),
          entry("sort", "knrtu"),
          entry("stat", ""),
          entry("tail", "cfn"),
          entry("tar", "Ccftxz"),
          entry("touch", "crt"),
          entry("tr", "cds"),
          entry("wc", "clw"),
          entry("xargs", "0In"));

  private static final Pattern CALL =
      Pattern.compile(
          "(?:^|[|;&({!]|\\b(?:do|then|else|if|until|while|sudo|exec)) *(%s) ([^|;&()\\n]*)"
              .formatted(String.join("|", OPTIONS.keySet())),
          Pattern.MULTILINE);

  private static final Pattern OTHER_EXTENSIONS =
      Pattern.compile(
          String.join(
              "|",
              "(?:^|[|;&(]) *(?:timeout|tac|shuf|realpath|sha256sum|md5sum|numfmt) ",
              "\\bhead -[cn] ?[\"']?-",
              "\\bfind .* -(?:printf|regextype)\\b",
              // BSD's sed needs a semicolon before a closing brace, and lacks these escapes.
              "\\bsed (?:-\\w+ )*'[^']*(?:[dpq/g]}|\\\\[+?|swb])",
              "\\bopenssl x509 .* -ext ",
              "\\bopenssl .*ed25519",
              // LibreSSL would write the curve's parameters instead of its name.
              "ec_paramgen_curve(?!.*ec_param_enc:named_curve)"),
          Pattern.MULTILINE);

  private static final Pattern BLOCK = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);

  private static List<String> extensions(String script) {
    String code = script.replace("\\\n", " ").replaceAll("(?m)(^| )#.*", "");
    List<String> found = new ArrayList<>();
    OTHER_EXTENSIONS.matcher(code).results().map(MatchResult::group).forEach(found::add);
    for (MatchResult call : CALL.matcher(code.replaceAll("'[^'\\n]*'", "''")).results().toList()) {
      String known = "--|-[0-9%s]*".formatted(OPTIONS.get(call.group(1)));
      for (String word : call.group(2).split(" +", -1)) {
        if (word.startsWith("-") && !word.matches(known)) {
          found.add(call.group(1) + " " + word);
        }
      }
    }
    return found;
  }

  @Test
  void theManualAndItsScriptsNeedNoExtension() throws IOException {
    SourceTree tree = SourceTree.find();
    String users = "README.md|docs/(reference/)?[^/]+\\.md|examples/.*\\.sh|bin/.*|mvnw";
    List<Path> files = tree.matching(file -> file.toString().matches(users));
    assertTrue(files.size() > 50, files::toString);
    List<String> found = new ArrayList<>();
    for (Path file : files) {
      String text = tree.read(file);
      if (file.toString().endsWith(".md")) {
        text = BLOCK.matcher(text).results().map(b -> b.group(1)).collect(Collectors.joining());
      }
      extensions(text).forEach(extension -> found.add(file + ": " + extension));
    }
    assertEquals(List.of(), found, "a Mac lacks these");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sed -i s/a/b/ file",
        "a | sed -n '2{s/ //g;p}'",
        "sed 's/a\\+/b/'",
        "a | head -n -3",
        "x=$(date -d yesterday)",
        "if grep -qP a b; then :; fi",
        "cp \\\n  --parents a b",
        "timeout 5 a",
        "openssl x509 -in a -noout -ext subjectAltName",
        "openssl req -pkeyopt ec_paramgen_curve:P-256"
      })
  void anExtensionIsFound(String script) {
    assertEquals(1, extensions(script).size(), script);
  }
}
