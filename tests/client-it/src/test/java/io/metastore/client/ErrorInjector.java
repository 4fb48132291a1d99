package io.metastore.client;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ClassType;
import com.sun.jdi.ObjectCollectedException;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.LocatableEvent;
import com.sun.jdi.request.EventRequest;
import com.sun.jdi.request.MethodEntryRequest;
import io.metastore.support.TestThread;
import io.metastore.testkit.ShortJvm;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Debugger that starts a JVM, and throws an Error into its threads where they enter a method. Not
 * thread-safe.
 */
final class ErrorInjector implements AutoCloseable {
  private static final List<String> CLASSES =
      List.of(
          "io.metastore.*",
          "org.apache.ratis.*",
          "io.netty.channel.nio.NioIoHandler",
          InterruptedException.class.getName());

  private final Process process;
  private final VirtualMachine machine;
  private final Set<ThreadReference> hit = ConcurrentHashMap.newKeySet();

  private final Map<ThreadReference, List<EventRequest>> requests = new ConcurrentHashMap<>();
  private final String main;

  /** Starts a class whose static field {@code ERROR} has the error. */
  ErrorInjector(Class<?> program, String... options) throws Exception {
    main = program.getName();
    ListeningConnector connector =
        Bootstrap.virtualMachineManager().listeningConnectors().stream()
            .filter(one -> one.transport().name().equals("dt_socket"))
            .findFirst()
            .orElseThrow();
    var settings = connector.defaultArguments();
    Objects.requireNonNull(settings.get("localAddress")).setValue("127.0.0.1");
    List<String> command = ShortJvm.command(options);
    command.add(
        "-agentlib:jdwp=transport=dt_socket,suspend=n,address="
            + connector.startListening(settings));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main));
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    machine = connector.accept(settings);
    connector.stopListening(settings);
    TestThread.start(this::serve);
  }

  Process process() {
    return process;
  }

  /** Returns the live threads, with their names. */
  Map<ThreadReference, String> threads() {
    Map<ThreadReference, String> names = new LinkedHashMap<>();
    for (ThreadReference thread : machine.allThreads()) {
      try {
        names.put(thread, thread.name());
      } catch (ObjectCollectedException e) {
        // It has ended meanwhile.
      }
    }
    return names;
  }

  /** Lets a thread's next call fail. The JVM then also interrupts the thread. */
  void arm(ThreadReference thread) {
    List<EventRequest> own = new ArrayList<>();
    for (String classes : CLASSES) {
      MethodEntryRequest request = machine.eventRequestManager().createMethodEntryRequest();
      request.addThreadFilter(thread);
      request.addClassFilter(classes);
      request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
      own.add(request);
    }
    requests.put(thread, own);
    try {
      thread.suspend();
      own.forEach(EventRequest::enable);
      thread.resume();
    } catch (IllegalThreadStateException | ObjectCollectedException e) {
      // It has ended meanwhile.
    }
  }

  boolean wasHit(ThreadReference thread) {
    return hit.contains(thread);
  }

  private void serve() {
    try {
      while (true) {
        EventSet events = machine.eventQueue().remove();
        if (events.eventIterator().next() instanceof LocatableEvent entry) {

          // A thread with any request stays slow.
          requests.getOrDefault(entry.thread(), List.of()).forEach(EventRequest::disable);
          if (hit.add(entry.thread())) {
            ClassType program = (ClassType) machine.classesByName(main).getFirst();
            entry.thread().stop((ObjectReference) program.getValue(program.fieldByName("ERROR")));
          }
        }
        events.resume();
      }
    } catch (VMDisconnectedException e) {
      // The test has ended.
    } catch (Exception e) {
      process.destroyForcibly();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
