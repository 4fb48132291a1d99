package io.metastore.spring.config;

import io.metastore.spring.config.ImportMark.Rank;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;
import org.springframework.util.StringUtils;

/**
 * Boot's entry to {@code metastore:}. It marks the places of each import, and adds the stored
 * documents during a {@link ConfigDataPass}.
 */
final class ImportResolver
    implements ConfigDataLocationResolver<ImportResource>, ConfigDataLoader<ImportResource> {
  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(ConfigImport.SCHEME) || relativePath(context, location) != null;
  }

  /** As in a file, a location without a scheme and a leading slash is beside its document. */
  private static @Nullable String relativePath(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    String folder = context.getParent() instanceof ImportResource parent ? parent.folder() : null;
    String path = location.getValue().strip();
    return folder == null || path.startsWith("/") || path.contains(":")
        ? null
        : StringUtils.cleanPath(folder + path);
  }

  @Override
  public List<ImportResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return resources(context, location, null);
  }

  @Override
  public List<ImportResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
    return resources(context, location, profiles);
  }

  private static List<ImportResource> resources(
      ConfigDataLocationResolverContext context,
      ConfigDataLocation location,
      @Nullable Profiles profiles) {
    ConfigDataResource parent = context.getParent();
    ImportMark mark = parent instanceof ImportResource own ? own.mark() : null;
    if (mark != null) {
      if (profiles == null) {
        mark.resolved();
        return List.of();
      }
      return List.of(
          new ImportResource(new ImportMark(mark.location(), Rank.NESTED_PROFILES, mark.file())));
    }
    ConfigDataPass pass = ConfigDataPass.running();
    if (pass != null && location.getValue().equals(ConfigDataPass.FILE_LOCATION)) {
      return pass.files(profiles != null);
    }
    String relative = relativePath(context, location);
    ConfigImport parsed =
        ConfigImport.of(
            relative != null ? relative : location.getNonPrefixedValue(ConfigImport.SCHEME).strip(),
            !location.isOptional());
    List<ImportResource> resources = new ArrayList<>();
    if (pass == null
        || parent == null
        || pass.files(false).contains(parent)
        || pass.files(true).contains(parent)) {
      Rank rank = profiles == null ? Rank.PLAIN : Rank.PROFILES;
      resources.add(new ImportResource(new ImportMark(parsed, rank, Objects.toString(parent, ""))));
    }
    if (pass != null && profiles == null) {
      resources.addAll(pass.documents(parsed));
    } else if (pass != null && profiles != null) {
      profiles.forEach(profile -> resources.addAll(pass.documents(parsed, profile)));
    }
    return resources;
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, ImportResource resource) {
    return resource.data();
  }
}
