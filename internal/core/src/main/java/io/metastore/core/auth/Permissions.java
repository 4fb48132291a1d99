package io.metastore.core.auth;

import com.google.protobuf.ByteString;
import io.metastore.api.ClusterOperation;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeySizesRequest;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.mvcc.KeyRanges;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Permissions of a caller at one auth state. Each check throws a {@link MetastoreException} for the
 * first thing that is missing, in etcd's order: a user, credentials that are not outdated, the
 * permission (behaviours 66 to 73 of the contract; etcd {@code server/auth/store.go},
 * isOpPermitted).
 *
 * <p>Immutable. Everything is permitted while authentication is off, and to callers inside this
 * process. A check without a view leaves out the keys of leases.
 */
public final class Permissions {
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[] {0});

  private final AuthState state;
  private final Identity caller;
  // Null except on the apply thread.
  private final @Nullable ForeignKeys foreignKeys;

  Permissions(AuthState state, Identity caller, @Nullable ForeignKeys foreignKeys) {
    this.state = state;
    this.caller = caller;
    this.foreignKeys = foreignKeys;
  }

  /** Returns the permissions of a caller. */
  public static Permissions of(AuthState state, Identity caller) {
    return new Permissions(state, caller, null);
  }

  private boolean isUnrestricted() {
    return !state.enabled() || !caller.client();
  }

  /** Checks that the caller is a user. */
  public void requireUser() {
    if (isUnrestricted()) {
      return;
    }
    if (caller.user().isEmpty()) {
      throw MetastoreException.of(ErrorCode.USER_EMPTY);
    }
    if (caller.hasReplacedPassword(state)) {
      throw MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN);
    }
  }

  /** Checks that the caller may administer the cluster. */
  public void requireAdmin() {
    requireAdminOr(rights -> false);
  }

  /** Checks that the caller is an administrator, or has a role that allows an operation. */
  public void requireOperation(ClusterOperation operation) {
    requireAdminOr(rights -> rights.operations().contains(operation));
  }

  private void requireAdminOr(Predicate<Rights> enough) {
    requireUser();
    if (isUnrestricted()) {
      return;
    }
    Rights rights =
        state
            .rights(caller.user())
            .orElseThrow(() -> MetastoreException.of(ErrorCode.USER_NOT_FOUND));
    if (!rights.root() && !enough.test(rights)) {
      throw MetastoreException.of(ErrorCode.PERMISSION_DENIED);
    }
  }

  /** Returns the operations that the caller may run, in order. Throws if it is no valid user. */
  public List<ClusterOperation> operations() {
    Rights rights = checkedRights();
    return rights == null ? List.of(ClusterOperation.values()) : List.copyOf(rights.operations());
  }

  /** Returns the caller's rights; null if everything is permitted. */
  private @Nullable Rights checkedRights() {
    requireUser();
    if (isUnrestricted()) {
      return null;
    }
    if (caller.revision() != 0 && caller.revision() < state.revision()) {
      throw MetastoreException.of(ErrorCode.AUTH_OLD_REVISION);
    }
    Rights rights =
        state
            .rights(caller.user())
            .orElseThrow(() -> MetastoreException.of(ErrorCode.PERMISSION_DENIED));
    return rights.root() ? null : rights;
  }

  /** Returns true if the caller may do everything. Throws if it is no valid user. */
  public boolean isAdmin() {
    return checkedRights() == null;
  }

  /** Returns the keys that the caller may read, in order. Throws if it is no valid user. */
  public List<KeyRange> readable() {
    Rights rights = checkedRights();
    return rights == null ? List.of(KeyRange.all()) : rights.readable().intervals();
  }

  /** Returns the keys that the caller may write, in order. Throws if it is no valid user. */
  public List<KeyRange> writable() {
    Rights rights = checkedRights();
    return rights == null ? List.of(KeyRange.all()) : rights.writable().intervals();
  }

  private void requireRead(ByteString key, ByteString rangeEnd) {
    Rights rights = checkedRights();
    if (rights != null) {
      require(rights.readable(), key, rangeEnd);
    }
  }

  private void requireWrite(ByteString key, ByteString rangeEnd) {
    Rights rights = checkedRights();
    if (rights != null) {
      require(rights.writable(), key, rangeEnd);
    }
  }

  private static void require(KeySet granted, ByteString key, ByteString rangeEnd) {
    if (!granted.covers(KeyRanges.covered(key, rangeEnd))) {
      throw MetastoreException.of(ErrorCode.PERMISSION_DENIED);
    }
  }

  /**
   * Checks a range. Whoever may save a snapshot may count the smallest key, because a client asks
   * in that way whether a member is current.
   */
  public void check(RangeRequest request) {
    boolean probe =
        request.getCountOnly()
            && request.getKey().equals(FIRST_KEY)
            && request.getRangeEnd().isEmpty();
    if (!probe || !operations().contains(ClusterOperation.SNAPSHOT)) {
      requireRead(request.getKey(), request.getRangeEnd());
    }
  }

  /** Checks a question about the origins of changes, which needs the same as a read of the keys. */
  public void check(OriginsRequest request) {
    requireRead(request.getKey(), request.getRangeEnd());
  }

  /** Checks a request for the sizes of keys. */
  public void check(KeySizesRequest request) {
    requireRead(request.getKey(), request.getRangeEnd());
  }

  /** Checks a watch. One without a key begins at the smallest possible key. */
  public void check(WatchCreateRequest request) {
    requireRead(request.getKey().isEmpty() ? FIRST_KEY : request.getKey(), request.getRangeEnd());
  }

  /**
   * Checks a put. Attaching the key to a lease needs write permission for all keys of that lease,
   * because its owner may delete them by revoking it.
   */
  public void check(PutRequest request, @Nullable StorageView view) {
    requireWrite(request.getKey(), ByteString.EMPTY);
    if (request.getLease() != 0) {
      checkLeaseWrite(request.getLease(), view);
    }
    if (request.getPrevKv()) {
      requireRead(request.getKey(), ByteString.EMPTY);
    }
  }

  /** Checks a delete. */
  public void check(DeleteRangeRequest request) {
    requireWrite(request.getKey(), request.getRangeEnd());
    if (request.getPrevKv()) {
      requireRead(request.getKey(), request.getRangeEnd());
    }
  }

  /** Checks a transaction: its conditions, and the operations of both branches. */
  public void check(TxnRequest request, @Nullable StorageView view) {
    check(request, view, new TreeSet<>());
  }

  private void check(TxnRequest request, @Nullable StorageView view, Set<Long> checkedLeases) {
    for (Compare compare : request.getCompareList()) {
      requireRead(compare.getKey(), compare.getRangeEnd());
    }
    check(request.getSuccessList(), view, checkedLeases);
    check(request.getFailureList(), view, checkedLeases);
  }

  private void check(
      List<RequestOp> operations, @Nullable StorageView view, Set<Long> checkedLeases) {
    for (RequestOp op : operations) {
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> check(op.getRequestRange());
        case REQUEST_PUT -> {
          PutRequest put = op.getRequestPut();
          boolean checked = put.getLease() != 0 && !checkedLeases.add(put.getLease());
          check(checked ? put.toBuilder().clearLease().build() : put, view);
        }
        case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
        case REQUEST_TXN -> check(op.getRequestTxn(), view, checkedLeases);
        case REQUEST_NOT_SET -> {}
      }
    }
  }

  /** Checks a request that ends or renews a lease: all keys of the lease must be writable. */
  public void checkLeaseWrite(long id, @Nullable StorageView view) {
    Rights rights = checkedRights();
    if (rights != null && view != null) {
      checkKeys(rights.writable(), id, view);
    }
  }

  /** Checks a request that returns a lease's keys: all of them must be readable. */
  public void checkLeaseRead(long id, StorageView view) {
    Rights rights = checkedRights();
    if (rights != null) {
      checkKeys(rights.readable(), id, view);
    }
  }

  private void checkKeys(KeySet granted, long id, StorageView view) {
    boolean foreign =
        foreignKeys == null
            ? ForeignKeys.search(view, id, granted)
            : foreignKeys.exist(view, id, granted);
    if (foreign) {
      throw MetastoreException.of(ErrorCode.PERMISSION_DENIED);
    }
  }

  /**
   * Checks a query for a user: administrators may query every user, other users only themselves.
   */
  public void checkUserGet(String name) {
    // As in etcd, a client without a user passes the check for the empty user name, which cannot
    // exist.
    if (!caller.user().equals(name)) {
      requireAdmin();
    }
  }

  /**
   * Checks a query for a role: administrators may query every role, other users only their own
   * roles.
   */
  public void checkRoleGet(String role) {
    boolean own =
        state.user(caller.user()).map(user -> user.getRolesList().contains(role)).orElse(false);
    if (!own) {
      requireAdmin();
    }
  }
}
