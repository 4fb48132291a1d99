package io.metastore.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.Bytes;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.transfer.FileTokens.Kind;
import io.metastore.tools.transfer.FileTokens.Token;
import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Parser of the entries in the tokens of a file, which may come from etcd's or Consul's tools. */
final class KeyFileParser {
  private static final String BASE64 = "_base64";
  private static final Set<String> FIELDS = Set.of("key", "value");

  /** Fields of {@code metastore get --json} that an import cannot set. */
  private static final Set<String> IGNORED =
      Set.of("create_revision", "mod_revision", "version", "lease");

  /** Fields of {@code consul kv export} and of Consul's HTTP API. Their values are Base64. */
  private static final Set<String> OF_CONSUL =
      Set.of(
          "flags", "namespace", "partition", "lockindex", "createindex", "modifyindex", "session");

  private static final Set<String> LIKE_AN_ENTRY =
      Set.of(
          "value key",
          "Key Value",
          "create_revision key",
          "key mod_revision",
          "key flags",
          "Key Flags");
  private static final String NESTED =
      "keys and values are text, not lists or mappings: put this one in quotes";
  private static final String PART_OF_ETCD =
      "the keys look like etcd's Base64: add --base64=all to decode keys and values, or --base64=none";
  private static final String LIMITED = "etcd has more keys: export them without --limit";
  private static final String NO_VALUE = "has no value, so the key gets an empty one.";
  private static final String EXPORTS =
      "Export with `etcdctl get --prefix -w json` or `consul kv export`";

  private final SavedText text;
  private final FileTokens tokens;
  private final Base64Fields encoding;
  private final Consumer<KeyFile.Entry> entries;
  private final List<String> doubts = new ArrayList<>();
  // By "key" and "value": the line of the first field that is taken as text, as long as all such
  // fields are Base64 of a text; otherwise 0.
  private final Map<String, Long> allEncodedFrom = new HashMap<>();

  KeyFileParser(
      SavedText text, FileTokens tokens, Base64Fields encoding, Consumer<KeyFile.Entry> entries) {
    this.encoding = encoding;
    this.text = text;
    this.tokens = tokens;
    this.entries = entries;
  }

  /** Reads all entries, and returns the doubts about their meaning, each after its line number. */
  List<String> parse() throws IOException {
    boolean empty = true;
    for (Token top = tokens.next(); top.kind() != Kind.END_OF_FILE; top = tokens.next()) {
      if (top.kind() == Kind.LIST) {
        list(false);
      } else if (top.kind() == Kind.MAPPING) {
        mapping();
      } else if (top.text().isEmpty()) {
        // An empty document of YAML.
        continue;
      } else {
        throw text.mistake(
            top.line(), "expected a list of entries, or lines such as /key: value. " + EXPORTS);
      }
      empty = false;
    }
    if (empty) {
      throw text.mistake(1, "the file is empty; an export without keys contains []");
    }
    if (allEncodedFrom.getOrDefault("key", 0L) > 0) {
      throw text.mistake(allEncodedFrom.getOrDefault("key", 0L), PART_OF_ETCD);
    }
    // No refusal, because programs do store Base64, such as tokens.
    if (allEncodedFrom.getOrDefault("value", 0L) > 0) {
      doubts.add(
          allEncodedFrom.get("value")
              + ": the value looks like Base64, but is taken as text; see --base64.");
    }
    return doubts;
  }

  private void mapping() throws IOException {
    String before = "";
    // These may turn out to be fields of etcd's response.
    List<Map.Entry<Token, Token>> leading = new ArrayList<>();
    for (Token key = tokens.next(); key.kind() != Kind.CLOSE; key = tokens.next()) {
      Token value = tokens.next();
      boolean nested = value.kind() == Kind.MAPPING || value.kind() == Kind.LIST;
      if (!nested && before.isEmpty() && leading.size() < 2 && key.text().matches("count|more")) {
        leading.add(Map.entry(key, value));
        continue;
      }
      if (nested && before.isEmpty() && key.text().matches("header|kvs")) {
        if (leading.stream().anyMatch(field -> field.getValue().text().equals("true"))) {
          throw text.mistake(key.line(), LIMITED);
        }
        responseOfEtcd(key, value);
        return;
      }
      // These outputs would become keys with the names of their fields.
      String refusal =
          switch ((before + " " + key.text()).replace(BASE64, "")) {
            case "key value" -> "entries with the fields key and value belong in a list";
            case "key create_revision" -> "is a single entry of an export. " + EXPORTS;
            case "Revision RaftTerm" -> "is the output of `etcdctl -w fields`. " + EXPORTS;
            case "action node" -> nested ? "is from etcd's v2 API. " + EXPORTS : "";
            default -> "";
          };
      if (!refusal.isEmpty()) {
        throw text.mistake(key.line(), refusal);
      }
      if (LIKE_AN_ENTRY.contains(before + " " + key.text())) {
        doubts.add(
            key.line() + ": looks like a single entry of an export, but its fields become keys.");
      }
      before = key.text();
      drain(leading);
      entries.accept(pair(key, value));
    }
    drain(leading);
  }

  private void drain(List<Map.Entry<Token, Token>> pairs) {
    pairs.forEach(each -> entries.accept(pair(each.getKey(), each.getValue())));
    pairs.clear();
  }

  private KeyFile.Entry pair(Token key, Token value) {
    return new KeyFile.Entry(
        key(key, false),
        value(value, false),
        key.line(),
        false,
        value.kind() == Kind.MISSING ? NO_VALUE : "");
  }

  /**
   * Reads the output of {@code etcdctl get -w json} or of the JSON gateway, from its first field
   * on.
   */
  private void responseOfEtcd(Token first, Token firstValue) throws IOException {
    fieldOfEtcd(first, firstValue);
    for (Token name = tokens.next(); name.kind() != Kind.CLOSE; name = tokens.next()) {
      fieldOfEtcd(name, tokens.next());
    }
  }

  private void fieldOfEtcd(Token name, Token value) throws IOException {
    if (name.text().equals("kvs") && value.kind() == Kind.LIST) {
      list(true);
    } else if (name.text().equals("header") && value.kind() == Kind.MAPPING) {
      for (Token part = tokens.next(); part.kind() != Kind.CLOSE; part = tokens.next()) {
        if (!part.text().matches("cluster_id|member_id|revision|raft_term")
            || tokens.next().kind() != Kind.TEXT) {
          throw text.mistake(part.line(), NESTED);
        }
      }
    } else if (!name.text().matches("count|more") || value.kind() != Kind.TEXT) {
      throw text.mistake(name.line(), "is not the output of `etcdctl get`. " + EXPORTS);
    } else if (value.text().equals("true")) {
      throw text.mistake(name.line(), LIMITED);
    }
  }

  private void list(boolean ofEtcd) throws IOException {
    long line = 0;
    boolean anyValue = false;
    for (Token item = tokens.next(); item.kind() != Kind.CLOSE; item = tokens.next()) {
      line = item.line();
      Map<String, Token> fields = fields(item);
      anyValue |= fields.containsKey("value");
      entries.accept(entry(line, fields, ofEtcd));
    }
    if (line > 0 && !anyValue) {
      throw text.mistake(line, "no entry has the field value: export them without --keys-only");
    }
  }

  private Map<String, Token> fields(Token item) throws IOException {
    if (item.kind() != Kind.MAPPING) {
      throw text.mistake(item.line(), "an entry must have the fields key and value");
    }
    Map<String, Token> fields = new HashMap<>();
    for (Token name = tokens.next(); name.kind() != Kind.CLOSE; name = tokens.next()) {
      String typed = name.text().toLowerCase(Locale.ROOT);
      String field = typed.replace(BASE64, "");
      if (!FIELDS.contains(field) && !IGNORED.contains(typed) && !OF_CONSUL.contains(typed)) {
        throw text.mistake(
            name.line(),
            "unknown field \"%s\": an entry has key or key_base64, and value or value_base64"
                .formatted(OutputTable.beginning(Bytes.of(name.text()))));
      }
      Token content = tokens.next();
      if (content.kind() == Kind.LIST || content.kind() == Kind.MAPPING) {
        throw text.mistake(content.line(), NESTED);
      }
      if (typed.endsWith(BASE64) && content.kind() == Kind.TEXT) {
        content = new Token(Kind.BASE64, content.text(), content.line());
      }
      if (fields.put(field, content) != null) {
        throw text.mistake(name.line(), "the entry has a second " + field);
      }
    }
    return fields;
  }

  private KeyFile.Entry entry(long line, Map<String, Token> fields, boolean ofEtcd) {
    boolean foreign = ofEtcd || !Collections.disjoint(fields.keySet(), OF_CONSUL);
    // Consul always writes flags. Other files have a namespace too, but their values are text.
    if (encoding == Base64Fields.AUTO && foreign && !ofEtcd && !fields.containsKey("flags")) {
      throw text.mistake(
          line,
          "the entry has fields of Consul, but no flags: keep only key and value or value_base64");
    }
    Token key = fields.get("key");
    Token value = fields.get("value");
    // Our own output has a lease in each entry, and etcd's omits a zero.
    boolean likeEtcd = !textOf(fields, "lease").equals("0") && fields.containsKey("mod_revision");
    boolean exported = foreign || encoding == Base64Fields.VALUES || encoding == Base64Fields.ALL;
    // etcd omits an empty value, and Consul's API writes null.
    if (exported && (value == null || value.kind() == Kind.NULL)) {
      value = new Token(Kind.TEXT, "", line);
    }
    if (key == null || value == null) {
      throw text.mistake(
          line,
          "the entry has no "
              + (key == null ? "key" : "value")
              + (likeEtcd && !exported ? ". For a part of etcd's output, add --base64=all" : ""));
    }
    Bytes name = key(key, ofEtcd);
    String remark = value.kind() == Kind.MISSING ? NO_VALUE : "";
    for (String lost : List.of("flags", "session")) {
      if (foreign && !textOf(fields, lost).matches("0?")) {
        remark = OutputTable.beginning(name) + " is imported without its " + lost + ".";
      }
    }
    boolean leased = !textOf(fields, "lease").matches("0*|null");
    return new KeyFile.Entry(name, value(value, foreign), line, leased, remark);
  }

  private Bytes key(Token field, boolean encodedByForm) {
    return encoding == Base64Fields.AUTO
        ? byForm(field, encodedByForm, "key")
        : bytes(field, encoding == Base64Fields.ALL);
  }

  private Bytes value(Token field, boolean encodedByForm) {
    return encoding == Base64Fields.AUTO
        ? byForm(field, encodedByForm, "value")
        : bytes(field, encoding != Base64Fields.NONE);
  }

  private Bytes byForm(Token field, boolean encoded, String name) {
    if (field.kind() == Kind.TEXT && !field.text().isEmpty()) {
      if (!encoded) {
        long line = Base64Text.isEncoded(field.text()) ? field.line() : 0;
        allEncodedFrom.merge(name, line, Math::min);
      } else if (Base64Text.isTyped(field.text())) {
        throw text.mistake(
            field.line(),
            "the %s looks like text, but this kind of export has Base64 there: name the encoded fields with --base64=all, values or none"
                .formatted(name));
      }
    }
    return bytes(field, encoded);
  }

  private static String textOf(Map<String, Token> fields, String name) {
    Token field = fields.get(name);
    return field == null ? "" : field.text();
  }

  private Bytes bytes(Token scalar, boolean base64) {
    if (scalar.kind() == Kind.NULL) {
      throw text.mistake(scalar.line(), "null is not allowed: write \"\" or \"null\"");
    }

    if (scalar.kind() == Kind.MISSING) {
      return Bytes.EMPTY;
    }
    if (scalar.kind() != Kind.TEXT && scalar.kind() != Kind.BASE64) {
      throw text.mistake(scalar.line(), NESTED);
    }
    try {
      if (base64 || scalar.kind() == Kind.BASE64) {
        return Bytes.copyOf(Base64.getDecoder().decode(scalar.text().replaceAll("\\s", "")));
      }
      return Bytes.copyOf(UTF_8.newEncoder().encode(CharBuffer.wrap(scalar.text().toCharArray())));
    } catch (IllegalArgumentException e) {
      throw text.mistake(scalar.line(), "is not Base64: " + e.getMessage());
    } catch (CharacterCodingException e) {
      throw text.mistake(scalar.line(), "an escape is half of a surrogate pair: use Base64");
    }
  }
}
