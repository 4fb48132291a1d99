package io.metastore.spring.config;

import io.metastore.api.Metastore;
import io.metastore.api.RangeResult;
import io.metastore.spring.logging.LoggerLevels;
import io.metastore.spring.store.MetastoreProperties;
import io.metastore.spring.store.SetupException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Imports of one application. While the application runs, each change in the store is applied as a
 * whole or refused as a whole. Thread-safe.
 */
public final class ImportedConfiguration implements SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(ImportedConfiguration.class);

  private final ConfigurableApplicationContext context;
  private final LoggerLevels levelsBefore;
  private final List<ImportWatch> watches = new ArrayList<>();
  private final Map<ConfigImport, LayeredProperties> current = new ConcurrentHashMap<>();
  private final Map<ConfigImport, String> problems = new ConcurrentHashMap<>();
  private final AtomicLong applied = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  /** Lets one import change the application at a time. */
  private final ReentrantLock changing = new ReentrantLock();

  // Guarded by changing: the keys of the imports whose last change was refused.
  private final Map<ConfigImport, RangeResult> pending = new HashMap<>();

  // Written by the thread that starts or stops the context.
  private volatile boolean running;

  /** Creates a configuration without imports. */
  ImportedConfiguration(ConfigurableApplicationContext context) {
    this.context = context;
    this.levelsBefore = LoggerLevels.of(Binder.get(context.getEnvironment()));
  }

  /** Reads the imports, and puts the properties of each behind its mark. */
  static ImportedConfiguration load(
      ConfigurableApplicationContext context,
      Metastore store,
      List<ImportResolver.Mark> marks,
      MetastoreProperties properties) {
    ImportedConfiguration loaded = new ImportedConfiguration(context);
    for (ImportResolver.Mark mark : marks) {
      ConfigImport location = mark.getSource();
      RangeResult keys = FirstRead.of(store, location, properties.config().timeout());
      LayeredProperties read = loaded.read(location, keys);
      context
          .getEnvironment()
          .getPropertySources()
          .addAfter(mark.getName(), source(location, read));
      loaded.current.put(location, read);
      LOG.info("{} has {} properties for this application", location, read.values().size());
      if (properties.config().refresh()) {
        loaded.watches.add(new ImportWatch(store, location, now -> loaded.refresh(location, now)));
      }
    }
    return loaded;
  }

  /** Sets the imported log levels, which Boot has not seen when it configured the log. */
  void setLogLevels(ConfigurableApplicationContext prepared) {
    LoggerLevels.of(Binder.get(prepared.getEnvironment())).replace(levelsBefore, prepared);
  }

  private LayeredProperties read(ConfigImport location, RangeResult keys) {
    LayeredProperties read =
        LayeredProperties.of(location, keys.entries(), context.getEnvironment());
    LayeredProperties former = current.get(location);
    if (!read.ignored().isEmpty() && (former == null || !former.ignored().equals(read.ignored()))) {
      LOG.warn(
          "{} cannot set {}: these are read before the store opens",
          location,
          printable(read.ignored()));
    }
    return read;
  }

  private static MapPropertySource source(ConfigImport location, LayeredProperties properties) {
    return new OriginTrackedMapPropertySource(location.toString(), properties.values(), true);
  }

  private void refresh(ConfigImport location, RangeResult keys) {
    changing.lock();
    try {
      long before = applied.get();
      apply(location, keys);
      while (applied.get() > before) {
        // A refused change may have lacked a property that another import has brought now.
        before = applied.get();
        Map.copyOf(pending).forEach(this::apply);
      }
    } finally {
      changing.unlock();
    }
  }

  private void apply(ConfigImport location, RangeResult keys) {
    pending.remove(location);
    try {
      LayeredProperties next = read(location, keys);
      MapPropertySource source = source(location, next);
      Set<String> changed =
          differences(source(location, Objects.requireNonNull(current.get(location))), source);
      if (changed.isEmpty()) {
        current.put(location, next);
        problems.remove(location);
        return;
      }
      MutablePropertySources sources = context.getEnvironment().getPropertySources();
      Rebinding rebinding = Rebinding.prepare(context, copyWith(sources, source), changed);
      sources.replace(source.getName(), source);
      current.put(location, next);
      problems.remove(location);
      rebinding.apply();
      applied.incrementAndGet();
      LOG.info("{} has changed: {}", location, printable(changed));
      publish(location, new MetastoreConfigChangedEvent(changed, keys.revision()));
    } catch (SetupException e) {
      pending.put(location, keys);
      if (!e.description().equals(problems.put(location, e.description()))) {
        refused.incrementAndGet();
        LOG.warn("{} keeps its former values. {}", location, printable(e.description()));
      }
    } catch (Exception | Error e) {
      // Without the message, which may contain a value.
      problems.put(location, "A bean has failed with " + e.getClass().getName() + "; see the log.");
      LOG.error("A bean has failed at a change of {}, and may have former values", location, e);
    }
  }

  private void publish(ConfigImport location, MetastoreConfigChangedEvent event) {
    try {
      context.publishEvent(event);
    } catch (Exception | Error e) {
      // Checked exceptions too: listeners in other languages throw them.
      LOG.error("A listener has failed at a change of {}; it gets the next change", location, e);
    }
  }

  /** Returns a copy of property sources, in which one is replaced. */
  private static MutablePropertySources copyWith(
      MutablePropertySources sources, MapPropertySource replacement) {
    MutablePropertySources copy = new MutablePropertySources(sources);
    copy.replace(replacement.getName(), replacement);
    // Boot's first source is a view of the originals, in which placeholders would find old values.
    ConfigurationPropertySources.attach(new AbstractEnvironment(copy) {});
    return copy;
  }

  private static Set<String> differences(MapPropertySource former, MapPropertySource next) {
    Set<String> names = new TreeSet<>(former.getSource().keySet());
    names.addAll(next.getSource().keySet());
    names.removeIf(name -> Objects.equals(former.getProperty(name), next.getProperty(name)));
    return names;
  }

  /** Keeps text from the store on its line of the log. */
  private static String printable(Object text) {
    return text.toString().replaceAll("\\p{Cc}", "?");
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
    return List.copyOf(problems.values());
  }

  /** Returns the reasons why imports do not follow the store at present; empty if all do. */
  public List<String> staleness() {
    return watches.stream().flatMap(watch -> watch.staleness().stream()).toList();
  }

  @Override
  public void start() {
    running = true;
    watches.forEach(ImportWatch::start);
  }

  @Override
  public void stop() {
    running = false;
    watches.forEach(ImportWatch::stop);
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}
