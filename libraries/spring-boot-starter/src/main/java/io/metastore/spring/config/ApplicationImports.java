package io.metastore.spring.config;

import io.metastore.spring.store.TestEnvironment;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataNotFoundAction;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * What the application's own settings say about its imports. The store cannot change it. Immutable.
 *
 * @param marks one mark of each import; a later import overrides an earlier one
 * @param names the names that are read in a folder
 * @param mayBeMissing true if a required import need not exist
 */
record ApplicationImports(List<ImportMark> marks, List<String> names, boolean mayBeMissing) {
  /** Reads the environment before it has any imported property. */
  static ApplicationImports of(ConfigurableEnvironment environment) {
    List<ImportMark> marks =
        environment.getPropertySources().stream()
            .filter(
                source -> source instanceof ImportMark mark && mark.rank() == ImportMark.Rank.PLAIN)
            .map(ImportMark.class::cast)
            .toList()
            .reversed();
    String own = environment.getProperty("spring.application.name", ConfigImport.SHARED_NAME);
    ConfigDataNotFoundAction ifMissing =
        Binder.get(environment)
            .bind("spring.config.on-not-found", ConfigDataNotFoundAction.class)
            .orElse(ConfigDataNotFoundAction.FAIL);
    return new ApplicationImports(
        marks,
        Stream.of(ConfigImport.SHARED_NAME, own.strip()).distinct().toList(),
        ifMissing == ConfigDataNotFoundAction.IGNORE || TestEnvironment.hasOwnStore(environment));
  }

  @Override
  public String toString() {
    return marks.stream().map(mark -> mark.location().toString()).collect(Collectors.joining(", "));
  }
}
