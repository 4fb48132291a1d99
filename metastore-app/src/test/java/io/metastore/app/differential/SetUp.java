package io.metastore.app.differential;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;

/**
 * Random way to start a server: a configuration file, or flags and variables.
 *
 * @param settings values as they are typed, by the names of their flags
 * @param file text of the configuration file; empty if there is none
 */
record SetUp(
    Map<String, String> settings,
    List<String> arguments,
    Map<String, String> environment,
    String file) {

  /** Keys of etcd's file for the flags that are in a section there. */
  private static final Map<String, String> SECTIONS =
      Map.of(
          "client-cert-auth", "client-transport-security",
          "peer-client-cert-auth", "peer-transport-security");

  /** Generates a set-up for a cluster of one, and writes its file into a folder. */
  static SetUp of(long seed, Path folder, String client, String peer) throws IOException {
    // Neighbouring seeds would begin with similar numbers.
    Random random = new Random(new Random(seed).nextLong());
    boolean inFile = random.nextInt(3) > 0;
    String name = pick(random, "a", "etcd-0", "infra_1", "10.0.0.1", "1.10", "No");
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("name", inFile && random.nextInt(4) > 0 ? "'" + name + "'" : name);
    settings.put("data-dir", folder.resolve("data").toString());
    settings.put("listen-client-urls", client);
    settings.put("advertise-client-urls", client);
    settings.put("listen-peer-urls", peer);
    settings.put("initial-advertise-peer-urls", peer);
    settings.put("initial-cluster", name + "=" + peer + pick(random, "", "", ","));
    settings.put("logger", "zap");
    settings.put("unsafe-no-fsync", "true");
    settings.putAll(new RandomSettings(random, inFile).next());
    return inFile ? withFile(random, settings, folder) : withFlags(random, settings);
  }

  private static SetUp withFlags(Random random, Map<String, String> settings) {
    List<String> arguments = new ArrayList<>();
    Map<String, String> environment = new LinkedHashMap<>();
    settings.forEach(
        (name, value) -> {
          String flag = pick(random, "--", "--", "-") + name;
          int form = random.nextInt(4);
          if (form == 0 && !arguments.isEmpty()) {
            environment.put("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value);
          } else if (form == 1 && value.equals("true")) {
            arguments.add(flag);
          } else if (form == 1 && !value.matches("(?i)[tf01]|true|false")) {
            arguments.addAll(List.of(flag, value));
          } else {
            arguments.add(flag + "=" + value);
          }
        });
    return new SetUp(settings, arguments, environment, "");
  }

  private static SetUp withFile(Random random, Map<String, String> settings, Path folder)
      throws IOException {
    StringBuilder text = new StringBuilder(pick(random, "", "", "---\n", "# managed\n\n"));
    settings.forEach((name, value) -> text.append(line(random, name, value)));
    text.append(
        pick(
            random,
            "",
            "",
            "owner: {team: storage}\n",
            "snapshot-count: 5\nsnapshot-count: 6\n",
            "limits: &limits {max-request-bytes: 4096}\n<<: *limits\n",
            "---\npre-vote: false\n",
            "...\n"));
    String file = text.toString().replace("\n", pick(random, "\n", "\n", "\r\n"));
    Path path = folder.resolve("etcd.yml");
    Files.write(
        path,
        switch (random.nextInt(8)) {
          case 0 -> ("\uFEFF" + file).getBytes(StandardCharsets.UTF_8);
          case 1 -> ("\uFEFF" + file).getBytes(StandardCharsets.UTF_16LE);
          default -> file.getBytes(StandardCharsets.UTF_8);
        });
    return new SetUp(settings, List.of("--config-file", path.toString()), Map.of(), file);
  }

  private static String line(Random random, String name, String value) {
    String gap = pick(random, " ", " ", " ", "   ", "\t", " \t");
    String end = pick(random, "", "", "", " ", "\t", " # why", "\t# why") + "\n";
    if (SECTIONS.containsKey(name)) {
      String inner = "client-cert-auth:" + gap + value;
      return SECTIONS.get(name) + ":" + pick(random, " {" + inner + "}", "\n  " + inner) + end;
    }
    String key = pick(random, name, name, name, '"' + name + '"', name.toUpperCase(Locale.ROOT));
    return key + ":" + gap + value + end;
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Override
  public String toString() {
    return file.isEmpty() ? environment + " " + arguments : file.replace("\t", "\\t");
  }
}
