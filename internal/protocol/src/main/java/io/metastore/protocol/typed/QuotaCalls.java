package io.metastore.protocol.typed;

import com.google.protobuf.ByteString;
import io.metastore.api.Bytes;
import io.metastore.api.PrefixQuota;
import io.metastore.api.QuotaUse;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.protocol.Call;
import io.metastore.protocol.QuotaFigures;
import java.util.List;
import java.util.function.Supplier;

/**
 * Calls for the quotas of prefixes. Changes are idempotent, but wait like writes: after a timeout,
 * their outcome is unknown. Thread-safe.
 */
record QuotaCalls(BlockingCalls calls) {
  QuotaUse set(PrefixQuota quota) {
    QuotaSetRequest request =
        QuotaSetRequest.newBuilder()
            .setPrefix(ByteString.copyFrom(quota.prefix().asByteBuffer()))
            .setBytesMax(quota.bytesMax().orElse(0))
            .setKeysMax(quota.keysMax().orElse(0))
            .build();
    return quotasOf(() -> calls.write(port -> port.call(Call.QUOTA_SET, request, calls.timeout())))
        .getFirst();
  }

  List<QuotaUse> list() {
    return quotasOf(() -> calls.call(Call.QUOTAS, QuotaListRequest.getDefaultInstance()));
  }

  boolean remove(Bytes prefix) {
    QuotaRemoveRequest request =
        QuotaRemoveRequest.newBuilder()
            .setPrefix(ByteString.copyFrom(prefix.asByteBuffer()))
            .build();
    return !quotasOf(
            () -> calls.write(port -> port.call(Call.QUOTA_REMOVE, request, calls.timeout())))
        .isEmpty();
  }

  private static List<QuotaUse> quotasOf(Supplier<QuotaResponse> call) {
    try {
      return call.get().getQuotasList().stream().map(QuotaFigures::use).toList();
    } catch (RefusedException e) {
      // A server that has the method names its own reason behind this text.
      if (!ErrorCode.NOT_CAPABLE.text().equals(e.getMessage())) {
        throw e;
      }
      throw new RefusedException(
          ErrorCode.NOT_CAPABLE,
          "this server has no quotas by prefix: they need MetaStore 0.9.0 or later, and it runs"
              + " etcd or an earlier release");
    }
  }
}
