package io.metastore.core.backup.etcd;

import io.metastore.core.message.Member;
import io.metastore.core.text.JsonText;
import java.util.List;
import java.util.stream.Collectors;

/** Members of a cluster in JSON, as etcd stores them. Stateless. */
final class EtcdMembers {
  private EtcdMembers() {}

  /** Returns the key of a member: its id in hexadecimal digits. */
  static byte[] key(long id) {
    return EtcdSchema.text(Long.toHexString(id));
  }

  static byte[] member(Member member) {
    StringBuilder json = new StringBuilder("{\"id\":" + Long.toUnsignedString(member.getID()));
    json.append(",\"peerURLs\":");
    quote(json, member.getPeerURLsList());
    if (member.getIsLearner()) {
      json.append(",\"isLearner\":true");
    }
    if (!member.getName().isEmpty()) {
      JsonText.quote(json.append(",\"name\":"), member.getName());
    }
    if (member.getClientURLsCount() > 0) {
      quote(json.append(",\"clientURLs\":"), member.getClientURLsList());
    }
    return EtcdSchema.text(json.append('}').toString());
  }

  private static void quote(StringBuilder json, List<String> texts) {
    String separator = "[";
    for (String text : texts) {
      JsonText.quote(json.append(separator), text);
      separator = ",";
    }
    json.append(texts.isEmpty() ? "[]" : "]");
  }

  /** Returns the configuration of the Raft group, {@code raftpb.ConfState}. */
  static byte[] configuration(List<Member> members) {
    return EtcdSchema.text(
        "{"
            + ids("voters", members.stream().filter(member -> !member.getIsLearner()).toList())
            + ids("learners", members.stream().filter(Member::getIsLearner).toList())
            + "\"auto_leave\":false}");
  }

  private static String ids(String name, List<Member> members) {
    return members.isEmpty()
        ? ""
        : members.stream()
            .map(member -> Long.toUnsignedString(member.getID()))
            .collect(Collectors.joining(",", "\"" + name + "\":[", "],"));
  }
}
