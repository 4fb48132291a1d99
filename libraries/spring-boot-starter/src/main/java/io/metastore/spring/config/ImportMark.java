package io.metastore.spring.config;

import java.util.HashMap;
import org.springframework.core.env.MapPropertySource;

/**
 * Empty property source that Boot puts where it would put some files of an import. It changes only
 * while Boot reads the files.
 */
final class ImportMark extends MapPropertySource {
  /** Start of the name of each mark. Libraries such as Jasypt wrap a mark, but keep its name. */
  static final String PREFIX = "import of " + ConfigImport.SCHEME;

  /** The three places at which Boot ranks the documents of one import. */
  enum Rank {
    PLAIN(""),
    PROFILES(" for profiles"),
    /** The variants for profiles of what the plain documents import. */
    NESTED_PROFILES(" for the profiles of its imports");

    private final String suffix;

    Rank(String suffix) {
      this.suffix = suffix;
    }
  }

  private final ConfigImport location;
  private final Rank rank;
  private final String file;

  // Written by the thread on which Boot reads the files.
  private int resolutions;

  ImportMark(ConfigImport location, Rank rank, String file) {
    super(PREFIX + location.path() + rank.suffix, new HashMap<>());
    this.location = location;
    this.rank = rank;
    this.file = file;
    if (rank == Rank.PLAIN) {
      // An import like that of a stored document, so that Boot shows where its variants belong.
      getSource().put("spring.config.import", "optional:" + ConfigImport.SCHEME);
    }
  }

  /** Notes that Boot resolves the mark's own import, which the application must not see. */
  void resolved() {
    getSource().clear();
    resolutions++;
  }

  /** Returns true if Boot has met the import only after the profiles, and so in only one phase. */
  boolean isLate() {
    return resolutions == 1;
  }

  ConfigImport location() {
    return location;
  }

  Rank rank() {
    return rank;
  }

  /** Returns the name of the file with the import; empty if an argument or a variable has it. */
  String file() {
    return file;
  }
}
