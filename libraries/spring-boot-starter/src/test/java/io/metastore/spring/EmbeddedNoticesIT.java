package io.metastore.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("examples")
@ExtendWith(OutputCaptureExtension.class)
final class EmbeddedNoticesIT {
  @ParameterizedTest
  @CsvSource({"true, history=", "false, history=1h", "false, revisions=10"})
  void theLogTellsOfAStoreThatIsAloneOrGrows(boolean grows, String property, CapturedOutput log) {
    Applications.run(
            Applications.Small.class,
            "metastore.embedded.storage=memory",
            "metastore.embedded.maintenance." + property)
        .close();
    assertTrue(log.getAll().contains("is in no cluster"));
    assertEquals(grows, log.getAll().contains("grows with each write"));
  }
}
