package io.metastore.tools.health;

import static java.util.Map.entry;

import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a line of a member's log into sentences. The reader does that, so the events of earlier
 * releases get sentences too, and the log keeps the words that people search for. Stateless.
 */
final class EventSentences {
  private static final Pattern FIELD = Pattern.compile("\\{([\\w-]+)}");

  /** Sentences by the line's message, which is followed by the field "change" if there is one. */
  private static final Map<String, String> TEMPLATES =
      Map.ofEntries(
          entry("member started", "{self} has started."),
          entry("leader elected", "{leader} was elected leader."),
          entry("leader lost", "{self} has lost its leader {leader}."),
          entry("member answers again", "{member} answers {self} again."),
          entry(
              "leader refuses connections, standing for election",
              "The leader {leader} refuses connections, so {self} stands for election."),
          entry(
              "leader's disk stalls, standing for election",
              "A disk of the leader {leader} stalls, so {self} stands for election."),
          entry(
              "leadership handed over",
              "{self} has handed the leadership over to {to}, because {because}."),
          entry(
              "leadership offered, but not taken in time",
              "{self} has offered the leadership to {to}, because {because}. It was not taken in time."),
          entry("members changed ADD", "A member with the peer URL {peer-urls} was added."),
          entry("members changed UPDATE", "Member {member-id} now has the peer URL {peer-urls}."),
          entry("members changed REMOVE", "{member} was removed from the cluster."),
          entry("members changed PROMOTE", "{member} was promoted to a voter."),
          entry("configuration changes", "The roles change from {from} to {to}."),
          entry("automatic change of the members PROMOTE", "{self} makes {member} a voter."),
          entry("automatic change of the members REMOVE", "{self} removes {member}."),
          entry("automatic change of the members MAKE_LEADER", "{self} makes {member} the leader."),
          entry("automatic change of the members EXCUSE", "{self} allows {member} to stop."),
          entry(
              "disk stalls, a write does not finish",
              "A disk stalls: a write to {path} has not finished after {for-ms} ms."),
          entry("disk works again", "The disk of {path} works again after {after-ms} ms."),
          entry(
              "an alarm refuses writes; `metastore status` has the remedy",
              "The alarm {alarm} of {member} refuses writes. `metastore status` has the remedy."),
          entry("alarm disarmed", "The alarm {alarm} of {member} has ended."));

  private EventSentences() {}

  /** Returns the sentences for a line that a member has logged. */
  static String of(String member, String message, Map<String, String> details) {
    if (message.equals("leader lost") && member.equals(details.get("leader"))) {
      return member + " is no longer the leader, and knows no other.";
    }
    Map<String, String> fields = new HashMap<>(details);
    fields.put("self", member);
    if (details.containsKey("member-id")) {
      // A member that has never started has no name.
      fields.putIfAbsent("member", "Member " + details.get("member-id"));
    }
    if (message.equals("configuration changes")) {
      // These fields are maps, such as {n1=voter, n2=learner}.
      details.forEach(
          (key, roles) ->
              fields.put(key, roles.replace("=", " as ").replaceAll("^\\{(.*)}$", "($1)")));
    }
    String change = details.containsKey("change") ? " " + details.get("change") : "";
    String template = TEMPLATES.get(message + change);
    if (template == null
        || !FIELD.matcher(template).results().allMatch(one -> fields.containsKey(one.group(1)))) {
      return plain(message, details);
    }
    return FIELD
        .matcher(template)
        .replaceAll(one -> Matcher.quoteReplacement(fields.getOrDefault(one.group(1), "")));
  }

  /** Returns the message with all its details. Most messages are nearly sentences already. */
  private static String plain(String message, Map<String, String> details) {
    StringJoiner others = new StringJoiner(", ", " (", ")").setEmptyValue("");
    details.forEach(
        (key, value) -> {
          if (!key.equals("because")) {
            others.add(key.replace('-', ' ') + ": " + value);
          }
        });
    StringBuilder text = new StringBuilder(withoutStop(message)).append(others).append('.');
    text.setCharAt(0, Character.toUpperCase(text.charAt(0)));
    String because = details.get("because");
    return text + (because == null ? "" : " Cause: " + withoutStop(because) + ".");
  }

  private static String withoutStop(String text) {
    return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
  }
}
