package io.metastore.spring.config;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.PropertySource;

/** Document or mark, as Boot gets it. Boot loads resources with the same name once. Immutable. */
final class ImportResource extends ConfigDataResource {
  private final String name;
  private final ConfigData data;

  ImportResource(String name, List<? extends PropertySource<?>> parts, boolean ofProfile) {
    this.name = name;
    this.data =
        ofProfile
            ? new ConfigData(parts, ConfigData.Option.PROFILE_SPECIFIC)
            : new ConfigData(parts);
  }

  ImportResource(ImportMark mark) {
    this(mark.getName(), List.of(mark), mark.rank() != ImportMark.Rank.PLAIN);
  }

  /** Returns null for a document. */
  @Nullable ImportMark mark() {
    return name.startsWith(ImportMark.PREFIX)
        ? (ImportMark) data.getPropertySources().getFirst()
        : null;
  }

  ConfigData data() {
    return data;
  }

  /** Returns the folder of a stored document, and null for any other resource. */
  @Nullable String folder() {
    return name.startsWith(ConfigImport.SCHEME)
        ? name.substring(
            ConfigImport.SCHEME.length(),
            Math.max(name.lastIndexOf('/') + 1, ConfigImport.SCHEME.length()))
        : null;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ImportResource that && name.equals(that.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
