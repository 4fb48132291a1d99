package io.metastore.core.lease;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.WireFormat;
import io.metastore.core.message.Entry;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Grants and revokes that a leader has accepted for its log, and not applied yet. Thread-safe. */
public final class UnappliedLeases {
  /** Grant or revoke of a lease. */
  public record Command(long id, boolean grants) {}

  private final Map<Command, Integer> counts = new ConcurrentHashMap<>();

  /** Returns the grants and revokes in an entry, without parsing its other commands. */
  public static List<Command> in(byte[] entry) {
    List<Command> found = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(entry);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == Entry.PROPOSALS_FIELD_NUMBER) {
          int outer = in.pushLimit(in.readRawVarint32());
          readProposal(in, found);
          in.popLimit(outer);
        } else {
          in.skipField(tag);
        }
      }
      return found;
    } catch (IOException e) {
      // No member applies a damaged entry. The state machine reports it.
      return List.of();
    }
  }

  private static void readProposal(CodedInputStream in, List<Command> found) throws IOException {
    ExtensionRegistryLite none = ExtensionRegistryLite.getEmptyRegistry();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case Proposal.LEASE_GRANT_FIELD_NUMBER ->
            found.add(new Command(in.readMessage(LeaseGrantRequest.parser(), none).getID(), true));
        case Proposal.LEASE_REVOKE_FIELD_NUMBER ->
            found.add(
                new Command(in.readMessage(LeaseRevokeRequest.parser(), none).getID(), false));
        default -> in.skipField(tag);
      }
    }
  }

  /** Adds commands before they get their place in the log. */
  public void add(List<Command> commands) {
    commands.forEach(command -> counts.merge(command, 1, Integer::sum));
  }

  /** Removes commands that are applied, or that this leader will not append. */
  public void remove(List<Command> commands) {
    commands.forEach(
        command ->
            counts.computeIfPresent(command, (same, count) -> count == 1 ? null : count - 1));
  }

  boolean hasGrant(long id) {
    return counts.containsKey(new Command(id, true));
  }

  boolean hasRevoke(long id) {
    return counts.containsKey(new Command(id, false));
  }
}
