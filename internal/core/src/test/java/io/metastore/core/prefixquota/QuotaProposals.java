package io.metastore.core.prefixquota;

import static io.metastore.core.Texts.bytes;

import io.metastore.core.message.Proposal;
import io.metastore.core.message.QuotaCommand;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaSetRequest;

/** Builder methods for commands on quotas in tests. */
public final class QuotaProposals {
  private QuotaProposals() {}

  /** Returns the limits of a prefix. */
  public static QuotaSetRequest limits(String prefix, long bytesMax, long keysMax) {
    return QuotaSetRequest.newBuilder()
        .setPrefix(bytes(prefix))
        .setBytesMax(bytesMax)
        .setKeysMax(keysMax)
        .build();
  }

  /** Returns the command that sets a quota. */
  public static Proposal.Builder set(String prefix, long bytesMax, long keysMax) {
    return Proposal.newBuilder()
        .setQuota(QuotaCommand.newBuilder().setSet(limits(prefix, bytesMax, keysMax)));
  }

  /** Returns the command that removes a quota. */
  public static Proposal.Builder remove(String prefix) {
    var request = QuotaRemoveRequest.newBuilder().setPrefix(bytes(prefix));
    return Proposal.newBuilder().setQuota(QuotaCommand.newBuilder().setRemove(request));
  }
}
