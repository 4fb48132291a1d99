package io.metastore.app.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Domains with which the system's resolver completes a short name; see {@code resolv.conf(5)}.
 * Java's own client for DNS ignores them.
 *
 * @param dotsMin number of dots from which on a name is first tried as it is
 */
record SearchList(List<String> domains, int dotsMin) {
  static final SearchList NONE = new SearchList(List.of(), 1);
  private static final Pattern DOTS = Pattern.compile("ndots:(\\d{1,9})");

  /** Reads a resolver's file. A system without a readable one has no search list. */
  static SearchList read(Path file) {
    try {
      return parse(Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (IOException unreadable) {
      return NONE;
    }
  }

  static SearchList parse(String text) {
    List<String> domains = List.of();
    int dotsMin = NONE.dotsMin();
    for (String line : text.lines().toList()) {
      List<String> words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+", -1));
      if (words.getFirst().equals("search") || words.getFirst().equals("domain")) {
        domains = words.stream().skip(1).filter(domain -> !domain.equals(".")).toList();
      } else if (words.getFirst().equals("options")) {
        for (String option : words) {
          Matcher dots = DOTS.matcher(option);
          if (dots.matches()) {
            dotsMin = Integer.parseInt(dots.group(1));
          }
        }
      }
    }
    return new SearchList(domains, dotsMin);
  }

  /** Returns the names to try, in their order. A name that ends with a dot is complete. */
  List<String> candidates(String name) {
    if (name.endsWith(".")) {
      return List.of(name);
    }
    List<String> names = new ArrayList<>();
    domains.forEach(domain -> names.add(name + "." + domain));
    long dots = name.chars().filter(c -> c == '.').count();
    names.add(dots >= dotsMin ? 0 : names.size(), name);
    return names;
  }
}
