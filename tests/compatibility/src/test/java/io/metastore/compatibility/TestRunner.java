package io.metastore.compatibility;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Program that runs test classes, and succeeds if no test fails. */
public final class TestRunner {
  static final String PASSED = "tests passed: ";

  private TestRunner() {}

  /** Takes the classes with commas between them, and the names of test methods to leave out. */
  public static void main(String[] arguments) {
    List<String> leftOut = List.of(arguments).subList(1, arguments.length);
    PostDiscoveryFilter filter =
        test ->
            FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource method
                    && leftOut.contains(method.getMethodName())));
    LauncherDiscoveryRequestBuilder request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(
                Stream.of(arguments[0].split(",", -1))
                    .map(DiscoverySelectors::selectClass)
                    .toList())
            .filters(filter);
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true, System.out.charset()));
    System.out.println(PASSED + summary.getTestsSucceededCount());
    System.out.printf(
        "Tests run: %d, Failures: %d, Skipped: %d%n",
        summary.getTestsFoundCount(),
        summary.getTotalFailureCount(),
        summary.getTestsFoundCount()
            - summary.getTestsSucceededCount()
            - summary.getTestsFailedCount());
    System.exit(summary.getTotalFailureCount() == 0 ? 0 : 1);
  }
}
