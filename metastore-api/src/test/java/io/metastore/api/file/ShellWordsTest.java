package io.metastore.api.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ShellWordsTest {
  @Test
  void onlyAWordThatNoShellChangesStaysBare() {
    assertEquals("n1=http://a:1,b", ShellWords.quoted("n1=http://a:1,b"));
    assertEquals("''", ShellWords.quoted(""));
    assertEquals("'=ls'", ShellWords.quoted("=ls"));
    assertEquals("--url='http://[::1]:1'", ShellWords.flag("--url", "http://[::1]:1"));
    assertEquals("'$(a) `b` \\x'", ShellWords.quoted("$(a) `b` \\x"));
  }

  @Test
  void quotesAndControlCharactersStandOutsideTheQuotes() {
    assertEquals("'it'\\''s'", ShellWords.quoted("it's"));
    assertEquals("'a'\\\\''\\''; b'\\\\''", ShellWords.quoted("a\\'; b\\"));
    assertEquals("'a'$'\\x0a''b'$'\\xe2\\x80\\xae'''", ShellWords.quoted("a\nb\u202e"));
  }
}
