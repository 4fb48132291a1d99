package io.metastore.junit;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.file.FileTrees;
import io.metastore.api.hooks.HookedMember;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Member of a {@link TestStore}. Not thread-safe. */
public final class TestMember {
  private final EmbeddedSetup setup;
  private final Path directory;
  // Proxy in front of the member's client port, which holds back clients during a pause.
  private final Link clientLink;
  private final CallGate callGate = new CallGate();
  private @Nullable HookedMember running;
  // Ids of the members that this one must not hear; kept here, so that they outlast a restart.
  private Set<Long> ignored = Set.of();

  private TestMember(EmbeddedSetup setup, Path directory, Link clients) {
    this.setup = setup;
    this.directory = directory;
    this.clientLink = clients;
  }

  /**
   * Opens a member with a temporary directory, which is kept over restarts and deleted by {@link
   * #close}. A failure leaves nothing behind.
   *
   * @param parent the parent of the temporary directory
   */
  static TestMember open(EmbeddedSetup setup, Path parent) {
    Path directory;
    try {
      directory = Files.createTempDirectory(parent, "metastore-junit-");
    } catch (IOException e) {
      throw new IllegalStateException("no temporary directory in " + parent, e);
    }
    Link clients;
    try {
      InetSocketAddress port = setup.options().clients().orElseThrow();
      clients = Link.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), port);
    } catch (IOException e) {
      IllegalStateException failure = new IllegalStateException("no port for clients", e);
      CloseActions.runAfterFailure(failure, () -> delete(directory));
      throw failure;
    }
    TestMember member =
        new TestMember(setup.withDirectory(directory.resolve("data")), directory, clients);
    try {
      member.start();
      return member;
    } catch (RuntimeException | Error e) {
      CloseActions.runAfterFailure(e, member::close);
      throw e;
    }
  }

  /** Returns the member's name in the cluster. */
  public String name() {
    return setup.options().name();
  }

  /**
   * Returns the address for clients, as {@code http://host:port} or {@code https://host:port}; a
   * restart keeps it.
   */
  public String endpoint() {
    String scheme = setup.options().tls().isPresent() ? "https" : "http";
    return scheme + "://127.0.0.1:" + clientLink.address().getPort();
  }

  /** Returns whether the member is running. */
  public boolean isRunning() {
    return running != null;
  }

  /**
   * Returns the member's own store, which is called without a network. Its calls wait while the
   * member is paused.
   *
   * @throws IllegalStateException when the member is stopped
   */
  public Metastore store() {
    return callGate.guard(running().store());
  }

  /** Starts the member with the data that it had; has no effect when it is running. */
  public void start() {
    if (running == null) {
      HookedMember member = InstalledHooks.find().open(setup);
      running = member;
      member.ignore(ignored);
    }
  }

  /** Stops the member; has no effect when it is stopped. */
  public void stop() {
    HookedMember stopping = running;
    running = null;
    if (stopping != null) {
      stopping.store().close();
    }
  }

  /** Stops and starts the member. */
  public void restart() {
    stop();
    start();
  }

  /** Returns the member's id; fails when the member is stopped. */
  long id() {
    return running().id();
  }

  private HookedMember running() {
    if (running == null) {
      throw new IllegalStateException(name() + " is stopped");
    }
    return running;
  }

  /** Makes the member ignore all messages from these members, also after a restart. */
  void ignore(Set<Long> members) {
    ignored = members;
    if (running != null) {
      running.ignore(members);
    }
  }

  /** Holds back all calls, by the client port or without a network, until {@link #resume}. */
  void pause() {
    clientLink.setFault(new LinkFault.Silence());
    callGate.shut();
  }

  void resume() {
    callGate.open();
    clientLink.setFault(new LinkFault.None());
  }

  void skipLeaseTime(Duration time) {
    if (running != null) {
      running.skipLeaseTime(time);
    }
  }

  void close() {
    CloseActions.runInOrder(this::stop, clientLink::close, () -> delete(directory));
  }

  /** Deletes a directory with its contents. */
  static void delete(Path directory) {
    try {
      FileTrees.delete(directory);
    } catch (IOException e) {
      throw new IllegalStateException(directory + " cannot be deleted", e);
    }
  }
}
