package io.metastore.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyFileTest {
  @TempDir private Path folder;

  private Map<Bytes, Bytes> read(byte[] content) throws IOException {
    Map<Bytes, Bytes> entries = new TreeMap<>();
    try (FileChannel file = FileChannel.open(Files.write(folder.resolve("f"), content))) {
      new KeyFile(
              file, "f", KeyFile.guessFormat(file, "f"), Base64Fields.AUTO, Bytes.EMPTY, 300_000)
          .check(entry -> entries.put(entry.key(), entry.value()), bytes -> {});
    }
    return entries;
  }

  private String mistake(byte[] content) {
    CommandFailure failure = assertThrows(CommandFailure.class, () -> read(content));
    assertEquals(ExitCodes.DATA, failure.exitCode());
    return String.valueOf(failure.getMessage());
  }

  @ParameterizedTest
  @EnumSource(KeyFileFormat.class)
  void anExportIsReadBackExactlyAndIsSafeForATerminal(KeyFileFormat format) throws IOException {
    String[] parts = {
      "\n", "\n", " ", "\t", "\r", "a", "a", "ü", "😀", "#", ": ", "- ", "---", "\"", "'", "\\",
      "no", "\033", "\u0085", "\u00a0", "\u2028", "\u202e", "\ufeff", "\uffff", "\0", "|", "$a",
      "${a}", "\u3000", "\u200b"
    };
    Random random = new Random(3);
    Map<Bytes, Bytes> entries = new TreeMap<>();
    for (int i = 0; i < 3000; i++) {
      Bytes text =
          Bytes.of(
              random
                  .ints(random.nextInt(6), 0, parts.length)
                  .mapToObj(n -> parts[n])
                  .collect(Collectors.joining()));
      Bytes value = i % 10 == 0 ? text.concat(Bytes.copyOf(new byte[] {-1})) : text;
      entries.put(value.concat(Bytes.of("" + i)), value);
    }
    entries.put(Bytes.of("long"), Bytes.of("😀a".repeat(50_000)));
    StringBuilder file = new StringBuilder();
    KeyFileWriter writer = new KeyFileWriter(format, file::append);
    entries.forEach(writer::add);
    assertEquals(entries.size(), writer.finish());

    Map<Bytes, Bytes> read = read(file.toString().getBytes(UTF_8));
    entries.forEach((key, value) -> assertEquals(value, read.get(key), () -> SafeText.key(key)));
    assertEquals(entries.size(), read.size());
    Bytes all = Bytes.of(file.toString());
    assertTrue(SafeText.lines(all).equals(all.utf8()), "a terminal would get other text");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# settings\nv: 1.10 # see #1\nd: no\n#x: 1\ne:\nz: 007\nü: |\n  a\n  b\n",
        "#a\nv: #b\n  1.10\nd: no #\n  #c\ne: \"\"\nz: 007\nü: | #d\n  a\n  b\n#e",
        "---\nv: '1.10'\nd: no\n---\ne: '' #none\nz: 007\nü: !!binary YQpiCg==\n---\n",
        "{\"v\": 1.10, \"d\": \"no\", // why\n\"e\": \"\", \"z\": \"007\", \"ü\": \"a\\nb\\n\",}\n",
        "- {key: v, value: 1.10}\n- {Key: d, Value: no, version: 3}\n- key: e\n  value:\n  lease:\n"
            + "- {value: 007, key: z}\n- {key: ü, value_base64: YQpiCg==}"
      })
  void filesAreReadAsPeopleSaveThem(String text) throws IOException {
    Map<Bytes, Bytes> expected = new TreeMap<>();
    Map.of("v", "1.10", "d", "no", "e", "", "z", "007", "ü", "a\nb\n")
        .forEach((key, value) -> expected.put(Bytes.of(key), Bytes.of(value)));
    String windows = "\ufeff" + text.replace("\n", "\r\n");

    assertEquals(expected, read(text.getBytes(UTF_8)));
    assertEquals(expected, read(windows.getBytes(UTF_8)));
    assertEquals(expected, read(windows.getBytes(StandardCharsets.UTF_16LE)));
    assertEquals(expected, read(windows.getBytes(StandardCharsets.UTF_16BE)));
  }

  @Test
  void aBlockThatEndsTheFileGetsNoLineBreak() throws IOException {
    assertEquals(Map.of(Bytes.of("k"), Bytes.of("a\nb")), read("k: |\n  a\n  b".getBytes(UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "b: 1;a: 2;b: 3|f:3: the key b is in line 1 too",
        "a: 1;a: 2|f:2: the key a is in line 1 too",
        "a: 1;b:;  c: 2|f:3: keys and values are text",
        "a: 1;b: 'x;c: 2|f:3: is not YAML",
        "a: 1;b: *x|f:2: aliases",
        "a: 1;b: !secret x|f:2: a value that begins with !",
        "a: 1;b: &x|f:2: a value that begins with !",
        "a: 1;'': 2|f:2: the key is empty",
        "a: 1;b: x\033y|f: has the control character U+001B",
        "a: 1;color: #ff0000;b: 2|f:2: # begins a comment",
        "a: 😀;---;title: Issue  #42|f:3: # begins a comment",
        "- key: rooms #general;  value: 1|f:1: # begins a comment",
        "a: 1;b: # Title;c: 2|f:2: # begins a comment",
        "- key: a;  value: #|f:2: # begins a comment",
        "a: 1;b: 2;title: >;  x;z: Issue #42|f:5: # begins a comment",
        "L2E=: MQ==;L2I=: Mg==|f:1: the keys look like etcd",
        "a: 1;b: ! x|f:2: a value that begins with !",
        "{\"header\":{\"revision\":2},\"leases\":[]}|f:1: is not the output of",
        "kvs:;- key: L2E=;  vaule: MQ==|f:3: unknown field \"vaule\"",
        "kvs:;- {key: L2E=, mod_revision: 2, value: hello}|f:2: the value looks like text",
        "{\"header\":{},\"members\":[]}|f:1: is not the output of",
        "header:;  color: red|f:1: is not the output of",
        "[{\"key\":\"L2E=\",\"mod_revision\":2,\"value\":\"MQ==\"}]|f:1: the keys look like etcd",
        "{\"key\":\"L2E=\",\"create_revision\":2}|f:1: is a single entry",
        "\"Revision\" : 2;\"RaftTerm\" : 2|f:2: is the output of",
        "{\"action\":\"get\",\"node\":{}}|f:1: is from etcd",
        "count: 1;count: 2|f:2: the key count is in line 1 too",
        "count: 1;a: 1;count: 2|f:3: the key count is in line 1 too",
        "a=1|f:1: expected a list",
        "# nothing|f:1: the file is empty",
        "- key: a;  value: 1;- key: b|f:3: the entry has no value",
        "- key: a;  vaule: 1|f:2: unknown field \"vaule\"",
        "- key: a;  value: true;  namespace: prod|f:1: the entry has fields of Consul",
        "- key: a;  value_base64: '#'|f:2: is not Base64",
        "[;{\"key\":\"a\",\"value\":\"1\"},;{\"key\":|f:3: is not JSON",
        "{;\"a\":null}|f:2: null is not allowed",
        "{;\"a\":\"\\ud800\"}|f:2: an escape is half",
        "{\"key\":\"a\",\"value\":\"1\"}|f:1: entries with the fields key and value belong in a list",
      })
  void aMistakeIsNamedWithItsLine(String lines, String beginning) {
    String message = mistake(lines.replace(';', '\n').getBytes(UTF_8));
    assertTrue(message.startsWith(beginning), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a:_1",
        "a: 1\nb:_2\nc: 3",
        "a:_Note: call back",
        "a: 1\n__b: 2",
        "a: 1_",
        "- key:_a\n  value: 1"
      })
  void aNoBreakSpaceInThePlaceOfASpaceIsNamed(String text) {
    String message = mistake(text.replace('_', '\u00a0').getBytes(UTF_8));
    assertTrue(message.contains("U+00A0"), message);
  }

  @Test
  void aNoBreakSpaceWithinAValueOrInQuotesStays() throws IOException {
    assertEquals(
        Map.of(Bytes.of("a"), Bytes.of("5\u00a0m"), Bytes.of("b"), Bytes.of("\u00a0")),
        read("a: 5\u00a0m\nb: '\u00a0'".getBytes(UTF_8)));
  }

  @Test
  void anotherEncodingAndLargeEntriesAreRefused() {
    assertEquals(
        "f: is not UTF-8, or is cut off within a character: save the file as UTF-8",
        mistake("a: 1\nb: grün\n".getBytes(StandardCharsets.ISO_8859_1)));
    String large = mistake(("a: 1\nb: " + "x".repeat(300_000)).getBytes(UTF_8));
    assertTrue(large.startsWith("f:2: key and value have 300001 bytes"), large);
    String endless = mistake(("{\n\"a\": \"" + "x".repeat(3_000_000)).getBytes(UTF_8));
    assertTrue(endless.startsWith("f:2: the text from here on is too long"), endless);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'header':{'revision':3},'kvs':[{'key':'L2FwcA==','lease':7,'value':'dHJ1ZQ=='},{'key':'L2Rldg=='}],'count':2}",
        "{'count':2,'kvs':[{'value':'dHJ1ZQ==','key':'L2FwcA=='},{'key':'L2Rldg=='}],'header':{}}",
        "[{'key':'/app','flags':0,'value':'dHJ1ZQ=='},{'key':'/dev','value':'','flags':1}]",
        "[{'LockIndex':0,'Key':'/app','Flags':0,'Value':'dHJ1ZQ=='},{'Key':'/dev','Flags':0,'Value':null}]",
        "[{'key':'/app','mod_revision':2,'value':'true'},{'key':'/dev','mod_revision':3,'value':''}]"
      })
  void exportsOfEtcdAndConsulAreRead(String text) throws IOException {
    assertEquals(
        Map.of(Bytes.of("/app"), Bytes.of("true"), Bytes.of("/dev"), Bytes.EMPTY),
        read(text.replace('\'', '"').getBytes(UTF_8)));
  }

  @Test
  void anOutputOfEtcdIsReadWhateverItsBytesAndItsFurtherFields() throws IOException {
    Random random = new Random(5);
    Map<Bytes, Bytes> entries = new TreeMap<>();
    for (String word : List.of("AAAA", "true", "8080", "/a/b", "////", "Name")) {
      Bytes bytes = Bytes.copyOf(Base64.getDecoder().decode(word));
      entries.put(bytes, bytes);
    }
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[1 + random.nextInt(6)];
      random.nextBytes(bytes);
      entries.put(Bytes.copyOf(bytes), Bytes.copyOf(bytes));
    }
    String further = "'leader_id':8,'namespace':{'key':[1,{'value':null}]},'flags':[]";
    String kvs =
        entries.keySet().stream()
            .map(key -> Base64.getEncoder().encodeToString(key.toByteArray()))
            .map(key -> "{'key':'%s',%s,'mod_revision':2,'value':'%1$s'}".formatted(key, further))
            .collect(Collectors.joining(","));
    String output = "{'header':{'revision':2,%s},%1$s,'kvs':[%s],%1$s}".formatted(further, kvs);

    assertEquals(entries, read(output.replace('\'', '"').getBytes(UTF_8)));
    assertEquals(Map.of(), read("{\"header\":{\"revision\":2,\"a\":8},\"b\":1}".getBytes(UTF_8)));
  }

  @Test
  void snapshotsAreRefusedByName() {
    assertTrue(mistake(HexFormat.of().parseHex("00".repeat(16) + "edda0ced")).contains("of etcd"));
    assertTrue(mistake(HexFormat.of().parseHex("1f8b08")).contains("of Consul"));
  }
}
