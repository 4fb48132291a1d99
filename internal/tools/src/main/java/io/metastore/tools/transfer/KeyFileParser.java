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
import java.util.LinkedHashMap;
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
  private static final int DOUBTS_MAX = 20;
  private static final String NO_VALUE = "has no value, so the key gets an empty one.";
  private static final String EXPORTS =
      "Export with `etcdctl get --prefix -w json` or `consul kv export`";

  /** What the form of the file says about a field. */
  private enum Form {
    TEXT,
    /** Base64 in an entry that a person has written or shortened. */
    TRIMMED,
    /** Base64 in an entry as a tool writes it, which may stand for any bytes. */
    EXPORTED
  }

  private final SavedText text;
  private final FileTokens tokens;
  private final Base64Fields encoding;
  private final Consumer<KeyFile.Entry> entries;
  // The first line of each doubt, by its text.
  private final Map<String, Long> doubts = new LinkedHashMap<>();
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
      doubt(
          allEncodedFrom.getOrDefault("value", 0L),
          "the value looks like Base64, but is taken as text; see --base64.");
    }
    return doubts.entrySet().stream().map(each -> each.getValue() + ": " + each.getKey()).toList();
  }

  private void doubt(long line, String doubt) {
    if (doubts.size() < DOUBTS_MAX) {
      doubts.putIfAbsent(doubt, line);
    }
  }

  private void mapping() throws IOException {
    String before = "";
    // These may turn out to be fields of etcd's response.
    List<Map.Entry<Token, Token>> leading = new ArrayList<>();
    for (Token key = tokens.next(); key.kind() != Kind.CLOSE; key = tokens.next()) {
      Token value = tokens.next();
      boolean nested = isNested(value);
      if (!nested && before.isEmpty() && leading.size() < 2 && key.text().matches("count|more")) {
        leading.add(Map.entry(key, value));
        continue;
      }
      if (nested && before.isEmpty() && key.text().matches("header|kvs")) {
        leading.forEach(field -> figureOfEtcd(field.getKey(), field.getValue()));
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
        doubt(key.line(), "looks like a single entry of an export, but its fields become keys.");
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
        key(key, Form.TEXT),
        value(value, Form.TEXT),
        key.line(),
        false,
        false,
        value.kind() == Kind.MISSING ? NO_VALUE : "");
  }

  /**
   * Reads the output of {@code etcdctl get -w json} or of the JSON gateway, from its first field
   * on. A later etcd may add fields anywhere.
   */
  private void responseOfEtcd(Token first, Token firstValue) throws IOException {
    boolean hasKeys = false;
    // The output for no keys has only a header. Those of other commands have other lists.
    boolean hasRevision = false;
    boolean hasOtherList = false;
    Token name = first;
    Token value = firstValue;
    while (name.kind() != Kind.CLOSE) {
      if (name.text().equals("kvs") && value.kind() == Kind.LIST) {
        hasKeys = true;
        list(true);
      } else if (name.text().equals("header") && value.kind() == Kind.MAPPING) {
        for (Token part = tokens.next(); part.kind() != Kind.CLOSE; part = tokens.next()) {
          hasRevision |= part.text().equals("revision");
          skip(part);
          skip(tokens.next());
        }
      } else {
        hasOtherList |= value.kind() == Kind.LIST;
        figureOfEtcd(name, value);
        skip(value);
      }
      name = scalar(tokens.next());
      value = name.kind() == Kind.CLOSE ? name : tokens.next();
    }
    if (!hasKeys && (!hasRevision || hasOtherList)) {
      throw text.mistake(first.line(), "is not the output of `etcdctl get`. " + EXPORTS);
    }
  }

  private void figureOfEtcd(Token name, Token value) {
    if (!name.text().matches("count|more")) {
      doubt(name.line(), unknown(name) + " is ignored.");
    } else if (value.text().equals("true")) {
      doubt(name.line(), "etcd has more keys than this export: it was made with --limit.");
    }
  }

  /** Reads to the end of the value that a token begins. */
  private void skip(Token start) throws IOException {
    for (long depth = isNested(start) ? 1 : 0; depth > 0; ) {
      Token next = tokens.next();
      depth += isNested(next) ? 1 : next.kind() == Kind.CLOSE ? -1 : 0;
    }
  }

  private static boolean isNested(Token token) {
    return token.kind() == Kind.LIST || token.kind() == Kind.MAPPING;
  }

  private Token scalar(Token token) {
    if (isNested(token)) {
      throw text.mistake(token.line(), NESTED);
    }
    return token;
  }

  private static String unknown(Token name) {
    return "unknown field \"" + OutputTable.beginning(Bytes.of(name.text())) + "\"";
  }

  private void list(boolean ofEtcd) throws IOException {
    for (Token item = tokens.next(); item.kind() != Kind.CLOSE; item = tokens.next()) {
      entries.accept(entry(item.line(), fields(item, ofEtcd), ofEtcd));
    }
  }

  private Map<String, Token> fields(Token item, boolean ofEtcd) throws IOException {
    if (item.kind() != Kind.MAPPING) {
      throw text.mistake(item.line(), "an entry must have the fields key and value");
    }
    Map<String, Token> fields = new HashMap<>();
    Token stranger = null;
    for (Token name = tokens.next(); name.kind() != Kind.CLOSE; name = tokens.next()) {
      String typed = scalar(name).text().toLowerCase(Locale.ROOT);
      String field = typed.replace(BASE64, "");
      Token content = tokens.next();
      if (!FIELDS.contains(field)
          && !IGNORED.contains(typed)
          && (ofEtcd || !OF_CONSUL.contains(typed))) {
        stranger = stranger == null ? name : stranger;
        doubt(name.line(), unknown(name) + " is ignored.");
        skip(content);
        continue;
      }
      if (scalar(content).kind() == Kind.TEXT && typed.endsWith(BASE64)) {
        content = new Token(Kind.BASE64, content.text(), content.line());
      }
      if (fields.put(field, content) != null) {
        throw text.mistake(name.line(), "the entry has a second " + field);
      }
    }
    if (stranger != null && !(ofEtcd && fields.containsKey("mod_revision"))) {
      throw text.mistake(
          stranger.line(),
          unknown(stranger) + ": an entry has key or key_base64, and value or value_base64");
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
    boolean omitted = value == null;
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
    Form encoded = ofEtcd && !fields.containsKey("mod_revision") ? Form.TRIMMED : Form.EXPORTED;
    Bytes name = key(key, ofEtcd ? encoded : Form.TEXT);
    String remark = value.kind() == Kind.MISSING ? NO_VALUE : "";
    for (String lost : List.of("flags", "session")) {
      if (foreign && !textOf(fields, lost).matches("0?")) {
        remark = OutputTable.beginning(name) + " is imported without its " + lost + ".";
      }
    }
    boolean leased = !textOf(fields, "lease").matches("0*|null");
    return new KeyFile.Entry(
        name, value(value, foreign ? encoded : Form.TEXT), line, leased, omitted, remark);
  }

  private Bytes key(Token field, Form form) {
    return encoding == Base64Fields.AUTO
        ? byForm(field, form, "key")
        : bytes(field, encoding == Base64Fields.ALL);
  }

  private Bytes value(Token field, Form form) {
    return encoding == Base64Fields.AUTO
        ? byForm(field, form, "value")
        : bytes(field, encoding != Base64Fields.NONE);
  }

  private Bytes byForm(Token field, Form form, String name) {
    if (field.kind() == Kind.TEXT && !field.text().isEmpty()) {
      if (form == Form.TEXT) {
        long line = Base64Text.isEncoded(field.text()) ? field.line() : 0;
        allEncodedFrom.merge(name, line, Math::min);
      } else if (!Base64Text.isValid(field.text())
          || (form == Form.TRIMMED && Base64Text.isWord(field.text()))) {
        throw text.mistake(
            field.line(),
            "the %s looks like text, but this kind of export has Base64 there: name the encoded fields with --base64=all, values or none"
                .formatted(name));
      } else if (Base64Text.isWord(field.text())) {
        doubt(
            field.line(),
            "the " + name + " looks like text, but is decoded as Base64; see --base64.");
      }
    }
    return bytes(field, form != Form.TEXT);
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
