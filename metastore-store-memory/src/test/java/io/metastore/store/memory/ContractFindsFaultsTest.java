package io.metastore.store.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.testkit.storage.StorageEngineContract;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Tests that the engine contract fails on an engine with a fault, for every kind of fault. */
@Tag("long")
final class ContractFindsFaultsTest {
  private static final int TRIES = 5;

  private static volatile Fault current = Fault.NONE;

  /** Engine contract on the faulty engine. Nested, so that Surefire does not run it by itself. */
  static final class OnFaultyEngine extends StorageEngineContract {
    @Override
    protected StorageEngineProvider provider() {
      return FaultyProvider.of(current);
    }

    @Override
    protected Map<String, String> badSettings() {
      return Map.of(FaultyProvider.SETTING, "huge");
    }
  }

  private static TestExecutionSummary run(Fault fault) {
    current = fault;
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    String part = StorageEngineContract.class.getName() + "$" + fault.part;
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(
                    DiscoverySelectors.selectNestedClass(
                        List.of(OnFaultyEngine.class.getName()), part))
                .filters(
                    (PostDiscoveryFilter)
                        test ->
                            FilterResult.includedIf(
                                !test.isTest()
                                    || test.getUniqueId().toString().contains(fault.test + "(")))
                .build(),
            listener);
    return listener.getSummary();
  }

  @ParameterizedTest
  @EnumSource
  void contractNoticesEvery(Fault fault) {
    boolean failed = isNoticed(fault);
    // Whether a concurrency fault shows depends on the scheduler. It can hide a fault in one run,
    // but not in all of them.
    for (int i = 1; i < TRIES && !failed && fault.part.equals("Concurrency"); i++) {
      failed = isNoticed(fault);
    }
    assertEquals(fault != Fault.NONE, failed, fault + " by " + fault.test);
  }

  private static boolean isNoticed(Fault fault) {
    TestExecutionSummary summary = run(fault);
    assertTrue(summary.getTestsFoundCount() > 0, "no test " + fault.part + "." + fault.test);
    return summary.getTestsFailedCount() > 0;
  }
}
