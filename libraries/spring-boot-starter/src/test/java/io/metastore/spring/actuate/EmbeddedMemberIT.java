package io.metastore.spring.actuate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Metastore;
import io.metastore.spring.Applications;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;

final class EmbeddedMemberIT {
  @Test
  void memberHasMetersAndItsEndBreaksTheLiveness(@TempDir Path data) {
    URI own = URI.create("http://127.0.0.1:" + FreePorts.next());
    URI second = URI.create("http://127.0.0.1:" + FreePorts.next());
    try (var context =
            Applications.run(
                ActuatorIT.Application.class,
                "metastore.embedded.directory=" + data.resolve("a"),
                "metastore.embedded.cluster.name=a",
                "metastore.embedded.cluster.token=t",
                "metastore.embedded.cluster.members=a=" + own);
        Metastore other =
            Metastore.embedded(data.resolve("b")).asMember("b", second, "t").joining(own).open()) {
      Metastore store = context.getBean(Metastore.class);
      MeterRegistry meters = context.getBean(MeterRegistry.class);
      var availability = context.getBean(ApplicationAvailability.class);
      Await.until(
          "a sync",
          () ->
              meters.get("etcd.disk.wal.fsync.duration.seconds.count").functionCounter().count()
                  > 0);
      assertEquals(LivenessState.CORRECT, availability.getLivenessState());

      Await.until(
          "two voters",
          () ->
              Await.answer("members", other.admin()::members).stream()
                      .filter(member -> !member.learner())
                      .count()
                  == 2);
      long id = store.status().member().id();
      Await.answer(
          "the removal",
          () -> {
            if (other.admin().members().size() > 1) {
              other.admin().removeMember(id);
            }
            return id;
          });

      Await.until("the liveness", () -> availability.getLivenessState() == LivenessState.BROKEN);
      Await.until("the gauge", () -> meters.get("metastore.member.running").gauge().value() == 0);
    }
  }
}
