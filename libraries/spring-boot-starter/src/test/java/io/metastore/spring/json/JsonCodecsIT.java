package io.metastore.spring.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.TypedKeys;
import io.metastore.api.error.RefusedException;
import io.metastore.spring.Applications;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.ParameterizedTypeReference;

/** Typed values with the Jackson that Boot configures: version 2 on Boot 3, and 3 on Boot 4. */
final class JsonCodecsIT {
  @EnableAutoConfiguration
  static class Application {}

  record Job(LocalDate dueDate) {}

  @Test
  void valuesAreJsonWithTheSettingsOfTheApplication() {
    try (var context =
        Applications.run(
            Application.class,
            "metastore.embedded.storage=memory",
            "spring.jackson.property-naming-strategy=SNAKE_CASE")) {
      Metastore store = context.getBean(Metastore.class);
      JsonCodecs json = context.getBean(JsonCodecs.class);
      Job job = new Job(LocalDate.of(2030, 1, 2));
      TypedKeys<Job> jobs = store.typed("jobs/", json.of(Job.class));
      jobs.put("1", job);
      assertEquals("{\"due_date\":\"2030-01-02\"}", store.get("jobs/1").orElseThrow().valueText());
      assertEquals(job, jobs.get("1").orElseThrow());

      var queues = store.typed("queues/", json.of(new ParameterizedTypeReference<List<Job>>() {}));
      queues.put("1", List.of(job));
      assertEquals(List.of(job), queues.get("1").orElseThrow());

      store.put("jobs/2", "{");
      String refusal = assertThrows(RefusedException.class, () -> jobs.get("2")).toString();
      assertTrue(refusal.contains("jobs/2"), refusal);
    }
  }
}
