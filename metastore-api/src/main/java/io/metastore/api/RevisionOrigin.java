package io.metastore.api;

import java.time.Instant;
import java.util.Optional;

/**
 * When a revision was made, and by whom. It is the same on all members. Immutable.
 *
 * @param time when the leader accepted the change, in whole microseconds; never before the time of
 *     an earlier revision
 * @param user the authenticated user; empty without authentication, for an expiry, and for a
 *     program that embeds a member. A name is cut after 1000 characters
 * @param expiredLease id of the lease whose expiry deleted the keys; 0 for any other change
 */
public record RevisionOrigin(Instant time, Optional<String> user, long expiredLease) {}
