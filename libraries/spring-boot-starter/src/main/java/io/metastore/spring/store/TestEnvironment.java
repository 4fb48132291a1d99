package io.metastore.spring.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * The starter's view of the properties in Spring's tests. A store in memory replaces an embedded
 * cluster there, because the other members do not run, or belong to a real deployment.
 */
public final class TestEnvironment {
  private static final String MARK = "MetaStore in a test";
  private static final String OWN_STORE_MARK = "MetaStore of a test class";
  private static final String MEMBERS = "metastore.embedded.cluster.members";

  /** Properties that list where to find a running cluster. */
  private static final List<String> CONTACTS =
      List.of("metastore.embedded.cluster.join", "metastore.auto-cluster.addresses");

  /** Properties and groups that describe the files, ports and peers of a member. */
  private static final List<ConfigurationPropertyName> OF_MEMBER =
      Stream.of(
              "metastore.auto-cluster",
              "metastore.embedded.archive",
              "metastore.embedded.snapshots",
              "metastore.embedded.cluster",
              "metastore.embedded.client-address",
              "metastore.embedded.directory",
              "metastore.embedded.storage-settings",
              "metastore.tls")
          .map(ConfigurationPropertyName::of)
          .toList();

  private TestEnvironment() {}

  /** Marks the environment of a context that has not been refreshed yet as that of a test. */
  public static void mark(ConfigurableEnvironment environment) {
    environment.getPropertySources().addLast(new MapPropertySource(MARK, Map.of()));
  }

  /** Marks the environment of a test whose class has a store of its own. */
  public static void markOwnStore(ConfigurableEnvironment environment) {
    environment.getPropertySources().addLast(new MapPropertySource(OWN_STORE_MARK, Map.of()));
  }

  /** Returns true for a test that gets a new, empty store instead of the configured one. */
  public static boolean hasOwnStore(ConfigurableEnvironment environment) {
    return environment.getPropertySources().contains(OWN_STORE_MARK)
        || replacesCluster(environment);
  }

  static boolean isMarked(ConfigurableEnvironment environment) {
    return environment.getPropertySources().contains(MARK);
  }

  /** Returns true for a test whose configured store would need other members. */
  static boolean replacesCluster(ConfigurableEnvironment environment) {
    if (!isMarked(environment)
        || StrictBinding.bind(environment, TestRunProperties.class).joinCluster()) {
      return false;
    }
    List<String> members = list(environment, MEMBERS);
    return members.size() > 1
        || members.stream().anyMatch(member -> member.contains("${"))
        || CONTACTS.stream().anyMatch(name -> !list(environment, name).isEmpty());
  }

  /** Hides the properties of the member, so that their placeholders need no values either. */
  static List<ConfigurationPropertySource> inMemory(Iterable<ConfigurationPropertySource> sources) {
    List<ConfigurationPropertySource> view = new ArrayList<>();
    view.add(new MapConfigurationPropertySource(Map.of("metastore.embedded.storage", "memory")));
    sources.forEach(source -> view.add(source.filter(name -> !isOfMember(name))));
    return view;
  }

  private static boolean isOfMember(ConfigurationPropertyName name) {
    return OF_MEMBER.stream().anyMatch(group -> group.equals(name) || group.isAncestorOf(name));
  }

  private static List<String> list(ConfigurableEnvironment environment, String name) {
    return Binder.get(environment).bind(name, Bindable.listOf(String.class)).orElseGet(List::of);
  }
}
