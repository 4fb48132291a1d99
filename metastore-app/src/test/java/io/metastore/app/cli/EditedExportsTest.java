package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EditedExportsTest {
  @TempDir private Path folder;

  private Command dryRun(String json, String flag) throws Exception {
    Path file = Files.writeString(folder.resolve("f"), json.replace('\'', '"'));
    return Command.inThisJvm("import", file, "--dry-run", flag);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [{'key':'L2E=','value':'MQ==','mod_revision':2}]      | 4 | keys look like etcd | all    | 1
          [{'key':'L2E=','value':'MQ=='}]                       | 4 | keys look like etcd | all    | 1
          {'L2E=':'MQ=='}                                       | 4 | keys look like etcd | all    | 1
          [{'key':'/a','value':'MQ=='}]                         | 0 | looks like Base64   | values | 1
          {'kvs':[{'key':'/a','value':'true'}]}                 | 4 | key looks like text | none   | true
          [{'key':'/a','flags':0,'value':'8080'}]               | 0 | looks like text     | none   | 8080
          """)
  void aDoubtfulEncodingIsNamedAndTheFlagDecides(
      String json, int exitCode, String doubt, String fields, String value) throws Exception {
    Command guessed = dryRun(json, "--format=json");
    assertEquals(exitCode, guessed.exitCode(), guessed::toString);
    assertTrue(guessed.errors().contains(doubt), guessed::toString);
    assertEquals(
        new Command(0, "/a\t" + value + "\n", "Would write 1 key.\n"),
        dryRun(json, "--base64=" + fields));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'kvs':[{'key':'L2E=','mod_revision':2,'value':'true'}]}         | the value looks like text
          {'kvs':[{'key':'L2E=','mod_revision':2,'vaule':'MQ=='}]}         | "vaule" is ignored
          {'kvs':[{'key':'L2E=','mod_revision':2}]}                        | --keys-only
          {'kvs':[{'key':'L2E=','value':'MQ=='}],'/b':'2'}                 | "/b" is ignored
          {'kvs':[{'key':'L2E=','value':'MQ=='}],'more':true}              | etcd has more keys
          {'count':2,'more':true,'kvs':[{'key':'L2E=','value':'MQ=='}]}    | etcd has more keys
          """)
  void whatEtcdMayHaveWrittenIsImportedAndTheDoubtIsNamed(String json, String doubt)
      throws Exception {
    Command read = dryRun(json, "--format=json");
    assertEquals(0, read.exitCode(), read::toString);
    assertTrue(read.output().startsWith("/a\t"), read::toString);
    assertTrue(read.errors().contains(doubt), read::toString);
  }

  @Test
  void oneKeyThatLooksLikeBase64IsText() throws Exception {
    assertEquals(
        new Command(0, "L2E=\t1\nb\t2\n", "Would write 2 keys.\n"),
        dryRun("{'L2E=':'1','b':'2'}", "--format=json"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'kvs':[{'key':'L2E=','value':'MQ=='},{'key':'L2I=','lease':7}]}",
        "[{'key':'/a','value':'1','lease':'0'},{'key':'/b','value':'','lease':'7f'}]"
      })
  void aLeasedKeyIsImportedOnlyOnRequest(String json) throws Exception {
    assertEquals(
        new Command(
            0, "/a\t1\n", "Skipped 1 key with a lease; see --leased.\nWould write 1 key.\n"),
        dryRun(json, "--format=json"));
    assertTrue(dryRun(json, "--leased").output().contains("/b"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'key':'k','flags':'1'}                                                 | flags | single entry
          {'value':'1','key':'k'}                                                 | value | single entry
          """)
  void aValidFileThatResemblesAnotherIsTakenAsItIsWithANote(String json, String key, String note)
      throws Exception {
    Command read = dryRun(json, "--format=json");
    assertEquals(0, read.exitCode(), read::toString);
    assertTrue(read.output().contains(key + "\t1\n"), read::toString);
    assertTrue(read.errors().contains(note), read::toString);
  }
}
