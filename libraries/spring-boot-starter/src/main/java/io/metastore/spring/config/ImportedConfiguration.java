package io.metastore.spring.config;

import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.RangeResult;
import io.metastore.spring.logging.LoggerLevels;
import io.metastore.spring.store.AotBuild;
import io.metastore.spring.store.MetastoreProperties;
import io.metastore.spring.store.SetupException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.MutablePropertySources;

/**
 * Imports of one application. While the application runs, each change in the store is applied as a
 * whole or refused as a whole. Thread-safe.
 */
public final class ImportedConfiguration implements SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(ImportedConfiguration.class);

  private final ConfigurableApplicationContext context;
  private final ApplicationImports imports;
  private final LoggerLevels levelsBefore;

  /** Null if the application does not follow the store. */
  private final @Nullable BeanRefresh beans;

  private final AtomicLong applied = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  /** Lets one thread change the environment and the beans at a time. */
  private final ReentrantLock changing = new ReentrantLock();

  // Guarded by changing once the context has started: what the environment has now.
  private List<PropertyLayer> layers = List.of();
  // Written by the thread that loads, and then by the watch: the warnings that are in the log.
  private volatile Set<String> warnings = Set.of();
  // Written by the thread that loads, and then by the watch: the prefixes to follow.
  private volatile Set<String> prefixes = Set.of();
  // Written by the watch: why the store's present configuration is refused.
  private volatile @Nullable String problem;
  // Written by the thread that loads; null if the application does not follow the store.
  private volatile @Nullable ImportWatch watch;
  // Written by the thread that starts or stops the context.
  private volatile boolean running;

  private ImportedConfiguration(
      ConfigurableApplicationContext context, ApplicationImports imports, boolean follows) {
    this.context = context;
    this.beans = follows ? new BeanRefresh(context) : null;
    this.imports = imports;
    this.levelsBefore = LoggerLevels.of(Binder.get(context.getEnvironment()));
  }

  /** Creates a configuration without imports. */
  static ImportedConfiguration empty(ConfigurableApplicationContext context) {
    return new ImportedConfiguration(
        context, new ApplicationImports(List.of(), List.of(), true), false);
  }

  /** Reads the imports, and adds their properties to the environment. */
  static ImportedConfiguration load(
      ConfigurableApplicationContext context,
      Metastore store,
      MetastoreProperties.Config settings) {
    ApplicationImports imports = ApplicationImports.of(context.getEnvironment());
    boolean follows = settings.refresh() && !AotBuild.isRunning();
    ImportedConfiguration loaded = new ImportedConfiguration(context, imports, follows);
    ImportedKeys keys = new ImportedKeys(location -> loaded.readFirst(store, location, settings));
    loaded.layers = loaded.read(keys);
    new ImportedSources(context, loaded.layers).applyTo(loaded.sources());
    LOG.info(
        "{} has {} properties for this application",
        imports,
        PropertyLayer.differences(List.of(), loaded.layers).size());
    if (follows) {
      loaded.watch = new ImportWatch(store, imports, () -> loaded.prefixes, loaded::refresh);
    }
    return loaded;
  }

  private List<KeyValue> readFirst(
      Metastore store, ConfigImport location, MetastoreProperties.Config settings) {
    RangeResult keys = FirstRead.of(store, location, settings.timeout());
    boolean answered = keys.revision() > 0;
    if (answered && keys.entries().isEmpty() && location.path().matches("/.+/")) {
      ConsulKeys.withoutSlash(store, location, imports.names())
          .forEach(warning -> LOG.warn("{}", printable(warning)));
    }
    return keys.entries();
  }

  /** Sets the imported log levels, which Boot has not seen when it configured the log. */
  void setLogLevels(ConfigurableApplicationContext prepared) {
    LoggerLevels.of(Binder.get(prepared.getEnvironment())).replace(levelsBefore, prepared);
  }

  private MutablePropertySources sources() {
    return context.getEnvironment().getPropertySources();
  }

  private List<PropertyLayer> read(ImportedKeys keys) {
    ConfigDataPass pass = new ConfigDataPass(imports, keys);
    Set<String> followed = new HashSet<>(prefixes);
    try {
      List<PropertyLayer> read = pass.run(context);
      followed.clear();
      pass.warnings().stream()
          .filter(warning -> !warnings.contains(warning))
          .forEach(warning -> LOG.warn("{}", printable(warning)));
      warnings = pass.warnings();
      return read;
    } finally {
      // After a failure, a change below any of the former or the new prefixes may be the remedy.
      followed.addAll(keys.prefixes());
      prefixes = followed;
    }
  }

  private void refresh(KeysAtRevision keys) {
    try {
      List<PropertyLayer> next = read(new ImportedKeys(keys::read));
      apply(next, keys.revision());
    } catch (SetupException e) {
      if (!e.description().equals(problem)) {
        problem = e.description();
        refused.incrementAndGet();
        LOG.warn("{} keeps its former values. {}", imports, printable(e.getMessage()));
      }
    }
  }

  private void apply(List<PropertyLayer> next, long revision) {
    Set<String> changed;
    changing.lock();
    try {
      if (PropertyLayer.areSame(layers, next)) {
        problem = null;
        return;
      }
      changed = PropertyLayer.differences(layers, next);
      ImportedSources version = new ImportedSources(context, next);
      BinderInput input = BinderInput.of(version.appliedToCopyOf(sources()));
      LoggerLevels formerLevels = LoggerLevels.of(Binder.get(context.getEnvironment()));
      LoggerLevels levels = levels(input);
      Runnable replacement =
          Objects.requireNonNull(beans)
              .prepare(input, action -> version.preview(sources(), action), true);
      version.applyTo(sources());
      layers = next;
      problem = null;
      replacement.run();
      levels.replace(formerLevels, context);
    } catch (SetupException e) {
      throw e;
    } catch (Exception | Error e) {
      // Without the message, which may contain a value.
      problem = "A bean has failed with " + e.getClass().getName() + "; see the log.";
      LOG.error("A bean has failed at a change of {}, and may have former values", imports, e);
      return;
    } finally {
      changing.unlock();
    }
    applied.incrementAndGet();
    LOG.info("{} has changed: {}", imports, printable(changed));
    publish(new MetastoreConfigChangedEvent(changed, revision));
  }

  private static LoggerLevels levels(BinderInput input) {
    try {
      return LoggerLevels.of(input.binder());
    } catch (BindException e) {
      throw BindFailures.refusal("A log level", e, input);
    }
  }

  private void publish(MetastoreConfigChangedEvent event) {
    try {
      context.publishEvent(event);
    } catch (Exception | Error e) {
      // Checked exceptions too: listeners in other languages throw them.
      LOG.error("A listener has failed at a change of {}; it gets the next change", imports, e);
    }
  }

  /** Returns true if Spring Cloud must not bind the object that is being initialized for a bean. */
  public boolean owns(String bean) {
    return beans != null && beans.owns(bean);
  }

  /**
   * Follows a change that Spring Cloud has made in the environment: decrypts the files and the
   * imports together, and replaces the beans whose properties have changed.
   */
  public void followSpringCloud() {
    changing.lock();
    try {
      if (Decryption.needsSpringCloud(sources(), layers)) {
        new ImportedSources(context, layers).applyTo(sources());
      }
      if (beans != null) {
        beans.prepare(BinderInput.of(sources()), Runnable::run, false).run();
      }
    } finally {
      changing.unlock();
    }
  }

  /** Keeps text from the store on its line of the log. */
  private static String printable(@Nullable Object text) {
    return String.valueOf(text).replaceAll("\\p{Cc}", "?");
  }

  /** Returns the number of changes that were applied since the start. */
  public long applied() {
    return applied.get();
  }

  /** Returns the number of changes that were refused since the start. */
  public long refused() {
    return refused.get();
  }

  /** Returns the reasons why the store's present configuration is refused; empty if it is not. */
  public List<String> problems() {
    String reason = problem;
    return reason == null ? List.of() : List.of(reason);
  }

  /** Returns the reasons why imports do not follow the store at present; empty if all do. */
  public List<String> staleness() {
    return watch().flatMap(ImportWatch::staleness).stream().toList();
  }

  private Optional<ImportWatch> watch() {
    return Optional.ofNullable(watch);
  }

  @Override
  public void start() {
    running = true;
    watch().ifPresent(ImportWatch::start);
  }

  @Override
  public void stop() {
    running = false;
    watch().ifPresent(ImportWatch::stop);
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}
