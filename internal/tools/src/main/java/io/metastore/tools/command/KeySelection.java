package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Arguments that select one key or a prefix. */
final class KeySelection {
  @Mixin private KeySyntax syntax = new KeySyntax();

  @Parameters(index = "0", paramLabel = "<key>", description = "The key, or the prefix.")
  private String text = "";

  @Option(
      names = {"-p", "--prefix"},
      description = "Select all keys that begin with <key>.")
  private boolean prefix;

  void select(String key, boolean asPrefix) {
    text = key;
    prefix = asPrefix;
  }

  boolean isPrefix() {
    return prefix;
  }

  Bytes bytes() {
    return prefix ? syntax.prefix(text) : syntax.key(text);
  }

  Keys keys() {
    return prefix ? Keys.prefix(bytes()) : Keys.one(bytes());
  }

  /** Returns the failure for a selection without keys. */
  CommandFailure notFound() {
    return new CommandFailure(
        ExitCodes.NOT_FOUND,
        (prefix ? "no key begins with " : "there is no key ") + SafeText.key(bytes()));
  }

  /** Returns the remedy if the user lacks an access to these keys. */
  String permission(String access) {
    return Remedies.keys(access, bytes(), prefix);
  }
}
