package io.metastore.spring.config;

import java.util.Map;
import org.springframework.core.env.MapPropertySource;

/**
 * Empty property source that Boot puts where it would put the files of an import. Each import has
 * two marks, because Boot ranks the documents of profiles higher than the others. Immutable.
 */
final class ImportMark extends MapPropertySource {
  /** Start of the name of each mark. Libraries such as Jasypt wrap a mark, but keep its name. */
  static final String PREFIX = "import of " + ConfigImport.SCHEME;

  private final ConfigImport location;
  private final boolean ofProfiles;
  private final String file;

  ImportMark(ConfigImport location, boolean ofProfiles, String file) {
    super(PREFIX + location.path() + (ofProfiles ? " for profiles" : ""), Map.of());
    this.location = location;
    this.ofProfiles = ofProfiles;
    this.file = file;
  }

  ConfigImport location() {
    return location;
  }

  boolean ofProfiles() {
    return ofProfiles;
  }

  /** Returns the name of the file with the import; empty if an argument or a variable has it. */
  String file() {
    return file;
  }
}
