package io.metastore.app.differential;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Differences that the comparison ignores, each with its reason. Either an etcd that Debian
 * packages, 3.4.23 or 3.5.16, differs from current etcd (docs/internals/etcd-behaviours.md), or the
 * answer is not deterministic.
 */
enum KnownDifference {
  /** Ids of the cluster and the member, and the Raft term, which differ between clusters. */
  IDENTITY("masked: made from each cluster's own addresses, and from its elections"),

  /** Order of keys with equal sort fields, and therefore the selection by a limit. */
  SORT_TIES("any order: etcd's sort is not stable"),

  /** Order of a range that is sorted by value with keys_only. */
  SORT_BY_VALUE_OF_KEYS_ONLY(
      "any order: what it was sorted by is not in the answer, so ties are not seen"),

  /** Lease id of a key in a response with keys_only. */
  KEYS_ONLY_LEASE("masked: ours tells the lease, like 3.4.23; 3.7.1 leaves it out"),

  /** Operation that refuses a transaction if several could. */
  FIRST_REFUSAL("masked: 3.4 and 3.5 check all puts before all ranges, 3.7 each in its turn"),

  /** Put in a transaction whose key and lease are both missing. */
  KEY_OR_LEASE("3.4 and 3.5 may name the key where ours, like 3.7, names a lease that is missing"),

  /** Transaction that deletes a key by a range without an end, and puts it with ignore_value. */
  FATAL_TXN("not sent: etcd dies of it; ours refuses it, see TxnRefusalsTest"),

  /** Watch from a negative revision. */
  NEGATIVE_WATCH(
      "not sent: 3.4.23 creates it and then cancels it as compacted, since then refused"),

  /** Delete at the compacted revision, for a watch from there. */
  TOMBSTONE_AT_MARK("masked: 3.4.23 drops it; kept since 3.4.34 (etcd-io/etcd#18089, #18274)"),

  /** Put at the compacted revision of a key that the same transaction deletes later. */
  DELETED_PUT_AT_MARK("masked: etcd keeps the last change of a key only; ours tells both"),

  /** Compaction while a watch is still reading the history or a previous value. */
  COMPACTION_UNDER_WATCH("sent when all events have come: which come before it is left to chance"),

  /** Lease ids that a server assigns. */
  PICKED_LEASE("named by the order of grants; which is greater is not asked"),

  /** Remaining time of a lease. */
  REST_OF_LEASE("masked when it is less than granted by no more than a program takes"),

  /** Order of the keys of a lease. */
  KEYS_OF_LEASE("sorted: etcd's come out of a hash table"),

  /** Time at which a lease expires. */
  EXPIRY("not met: leases are long, or revoked at once; see LeaseExpirerTest"),

  /** Progress notification on a stream without watches, or before the first revision of a watch. */
  PROGRESS_OF_NOTHING("not asked for: 3.4.23 answers, since then there is no answer"),

  /** Hash of HashKV. */
  HASH(
      "masked: each product's is over its own records, and 3.4.23 does not tell the revision;"
          + " compared between our engines"),

  /** HashKV at the revision of a compaction. */
  HASH_AT_MARK(
      "a hash of that revision, or compacted: 3.4.23 refuses it; since 3.5 it depends on the purge"),

  /** Distribution of events over responses, and the revision in their headers. */
  EVENT_BATCHES("not compared: as they come; that no revision is divided is checked"),

  /** Sort orders and targets that do not exist. */
  UNKNOWN_SORT("not sent: 3.4.23 ignores them, since 3.6 they are refused"),

  /** RangeStream. */
  RANGE_STREAM("not sent: since 3.7; see EtcdServicesTest"),

  /** Alarms. */
  ALARM("not sent: 3.4.23 leaves the header of a list out"),

  /** Status, whose sizes and positions always differ. */
  STATUS("not sent: 3.4.23 has no storageVersion, dbSizeQuota and downgradeInfo"),

  /** Users, roles and permissions. */
  AUTH(
      "compared in AuthDifferentialIT; not sent: in 3.4.23 Status, MemberList and LeaseGrant need"
          + " no token, anyone may compact, nested transactions are not checked, Defragment is"
          + " refused with another code, a token is refused when auth is off, a grant without a"
          + " permission kills the process, one of no range is taken, and the role root shows no"
          + " permission"),

  /** Range of a user that ends before it begins, and so has no keys. */
  BACKWARD_RANGE(
      "not sent by users with permissions: whether etcd allows it depends on the shape of its tree"
          + " of them; ours asks for the key that it begins with"),

  /** HTTP/1.1: health, version, and parts of the JSON gateway. */
  HTTP(
      "JSON is compared in GatewayDifferentialIT, except the form of errors and the HTTP status of a"
          + " failed precondition, 412 in 3.4.23 and else 400; not sent: 3.4.23 has no livez and"
          + " readyz, no reason in health, no storage in version, no path for HashKV and for the"
          + " state of auth");

  /** True if the comparison is with etcd 3.4. */
  static final boolean OLD_ETCD = version().contains("etcd Version: 3.4.");

  /** True if the comparison is with etcd 3.4 or 3.5. */
  static final boolean BEFORE_3_6 = OLD_ETCD || version().contains("etcd Version: 3.5.");

  private final String treatment;

  KnownDifference(String treatment) {
    this.treatment = treatment;
  }

  /** Returns how the test handles the difference, and the reason. */
  String treatment() {
    return treatment;
  }

  private static String version() {
    try (InputStream out =
        new ProcessBuilder(ReferenceEtcd.EXECUTABLE.toString(), "--version")
            .start()
            .getInputStream()) {
      return new String(out.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
