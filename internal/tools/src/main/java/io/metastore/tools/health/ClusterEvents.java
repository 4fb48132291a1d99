package io.metastore.tools.health;

import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.MemberEvents;
import io.metastore.core.message.OverviewRequest;
import io.metastore.protocol.EpochMicros;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Events of all members that have answered, in the order of their clocks.
 *
 * @param events the newest first
 * @param more true if the limit has left out older events
 * @param missing the members whose events are lacking, wholly or in part
 */
public record ClusterEvents(List<Event> events, boolean more, List<Gap> missing) {
  /** A member's id as a word of its own, not as a part of a path or of a file's name. */
  private static final Pattern ID = Pattern.compile("(?<![\\w/.-])\\p{XDigit}{8,16}(?![\\w/.-])");

  /** The two lines that have their fields in the message. */
  private static final Pattern INLINE =
      Pattern.compile("(?s)^(leader lost|member answers again) name=.* (leader|member)=(.*)");

  /**
   * What a member has logged.
   *
   * @param severity {@code info}, {@code warning} or {@code critical}
   */
  public record Event(
      Instant time, String member, String severity, String reason, Map<String, String> details) {
    /** Returns the event in sentences. */
    public String description() {
      return EventSentences.of(member, INLINE.matcher(reason).replaceFirst("$1"), details);
    }
  }

  /**
   * Lack of a member's events.
   *
   * @param reason the rest of a sentence that begins with the member's name
   */
  public record Gap(String member, String reason) {}

  /** Returns the request for a report with enough events for a list of this length. */
  public static OverviewRequest request(int limit) {
    // The further event shows whether there are more.
    return OverviewRequest.newBuilder().setEventsMax(limit + 1).build();
  }

  /** Merges the events in a report from a time on, and keeps the newest ones. */
  public static ClusterEvents of(ClusterReport cluster, Instant since, int limit) {
    Map<String, String> names = new HashMap<>();
    for (Entry entry : cluster.getMembersList()) {
      names.put(Long.toHexString(entry.getMember().getID()), MemberState.nameOf(entry.getMember()));
    }
    List<Event> events = new ArrayList<>();
    List<Gap> missing = new ArrayList<>();
    for (Entry entry : cluster.getMembersList()) {
      String member = MemberState.nameOf(entry.getMember());
      MemberEvents own = entry.getReport().getEvents();
      own.getEventsList().forEach(event -> events.add(event(member, event, names)));
      if (!entry.getAnswers()) {
        missing.add(new Gap(member, "does not answer, so its events are missing"));
      } else if (own.getDropped() > 0) {
        String reason = "had no room for " + own.getDropped() + " older events; see its log";
        missing.add(new Gap(member, reason));
      }
    }
    events.removeIf(event -> event.time().isBefore(since));
    events.sort(Comparator.comparing(Event::time));
    missing.sort(Comparator.comparing(Gap::member));
    return new ClusterEvents(
        events.reversed().stream().limit(limit).toList(),
        events.size() > limit,
        List.copyOf(missing));
  }

  private static Event event(String member, MemberEvents.Event event, Map<String, String> names) {
    Map<String, String> details = new LinkedHashMap<>();
    for (MemberEvents.Detail detail : event.getDetailsList()) {
      boolean isId = detail.getKey().endsWith("-id");
      details.put(detail.getKey(), isId ? detail.getValue() : named(detail.getValue(), names));
    }
    String reason = event.getText();
    Matcher inline = INLINE.matcher(reason);
    if (inline.matches()) {
      details.put(inline.group(2), named(inline.group(3), names));
    }
    String severity =
        switch (event.getLevel()) {
          case "ERROR" -> "critical";
          case "WARN" -> "warning";
          default -> "info";
        };
    Instant time = EpochMicros.toInstant(event.getTimeMicros());
    return new Event(time, member, severity, named(reason, names), details);
  }

  /** Replaces the ids of the present members by their names. */
  private static String named(String text, Map<String, String> names) {
    return ID.matcher(text)
        .replaceAll(
            id ->
                Matcher.quoteReplacement(
                    names.getOrDefault(id.group().replaceFirst("^0+", ""), id.group())));
  }
}
