package io.metastore.app.rest;

import io.metastore.api.Bytes;
import java.util.Locale;

/** The parameter {@code text} of a search, which matches in any case. An empty one matches all. */
record SearchText(String lowerCase) {
  static SearchText of(Parameters parameters) {
    return new SearchText(parameters.bytes("text").toStringUtf8().toLowerCase(Locale.ROOT));
  }

  boolean isIn(Bytes bytes) {
    return bytes.utf8().toLowerCase(Locale.ROOT).contains(lowerCase);
  }
}
