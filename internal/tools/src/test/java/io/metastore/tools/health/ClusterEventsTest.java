package io.metastore.tools.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberEvents;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterEventsTest {
  private final ClusterReport.Builder cluster = ClusterReport.newBuilder();

  private ClusterReport.Entry.Builder member(String name, long id) {
    return cluster
        .addMembersBuilder()
        .setAnswers(true)
        .setMember(Member.newBuilder().setName(name).setID(id));
  }

  private MemberEvents.Builder events(String name, long id, long... seconds) {
    MemberEvents.Builder events = member(name, id).getReportBuilder().getEventsBuilder();
    for (long second : seconds) {
      events.addEventsBuilder().setTimeMicros(second * 1_000_000).setText(name + second);
    }
    return events;
  }

  private ClusterEvents merged(long sinceSecond, int limit) {
    return ClusterEvents.of(cluster.build(), Instant.ofEpochSecond(sinceSecond), limit);
  }

  private static List<String> reasons(ClusterEvents merged) {
    return merged.events().stream().map(ClusterEvents.Event::reason).toList();
  }

  @Test
  void theNewestEventsOfAllMembersComeFirst() {
    events("a", 1, 1, 4);
    events("b", 2, 2, 3);

    assertEquals(List.of("a4", "b3", "b2"), reasons(merged(0, 3)));
    assertTrue(merged(0, 3).more());
    assertEquals(List.of("a4", "b3", "b2"), reasons(merged(2, 3)));
    assertFalse(merged(2, 3).more());
  }

  @Test
  void eachMemberWhoseEventsAreLackingIsNamedWithTheReason() {
    events("calm", 1);
    events("full", 2).setDropped(7);
    member("silent", 4).setAnswers(false);

    assertEquals(
        List.of(
            "full had no room for 7 older events; see its log",
            "silent does not answer, so its events are missing"),
        merged(0, 1).missing().stream().map(gap -> gap.member() + " " + gap.reason()).toList());
  }

  @Test
  void idsOfMembersBecomeNamesExceptInPaths() {
    String id = "abcdef012345678";
    Map<String, String> logged =
        Map.of("to", "{" + id + "=voter}", "member-id", id, "file", "/b/" + id + ".snapshot");
    var event = events("$1\\", Long.parseLong(id, 16)).addEventsBuilder().setText("leader=" + id);
    logged.forEach((key, value) -> event.addDetailsBuilder().setKey(key).setValue(value));

    ClusterEvents.Event shown = merged(0, 1).events().getFirst();
    assertEquals("leader=$1\\", shown.reason());
    assertEquals(
        Map.of("to", "{$1\\=voter}", "member-id", id, "file", "/b/" + id + ".snapshot"),
        shown.details());
  }

  @Test
  void theReasonKeepsTheFieldsThatItHadInEarlierReleases() {
    events("n1", 0xa1).addEventsBuilder().setText("leader lost name=n1 leader=00000000000000a1");
    assertEquals("leader lost name=n1 leader=n1", merged(0, 1).events().getFirst().reason());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          leader lost name=n1 leader=00000000000000a1 | | n1 is no longer the leader, and knows no other.
          leader lost name=n1 leader=00000000000000b2 | | n1 has lost its leader $2{self}.
          member answers again name=n1 member=00000000000000b2 | | $2{self} answers n1 again.
          leader elected | leader:00000000000000a1 | n1 was elected leader.
          members changed | change:REMOVE member:n3 | n3 was removed from the cluster.
          members changed | change:REMOVE member-id:c3 | Member c3 was removed from the cluster.
          configuration changes | from:{a=learner} to:{a=voter} | The roles change from (a as learner) to (a as voter).
          no snapshot saved | because:full next-try:soon | No snapshot saved (next try: soon). Cause: full.
          No quorum. Start them. | | No quorum. Start them.
          """)
  void anEventReadsAsASentence(String message, @Nullable String fields, String sentence) {
    var event = events("n1", 0xa1).addEventsBuilder().setText(message);
    events("$2{self}", 0xb2);
    for (String field : fields == null ? new String[0] : fields.split(" ", -1)) {
      String[] parts = field.split(":", 2);
      event.addDetailsBuilder().setKey(parts[0]).setValue(parts[1]);
    }
    assertEquals(sentence, merged(0, 1).events().getFirst().description());
  }
}
