package io.metastore.api;

/**
 * Result of a transaction, with its revision.
 *
 * @param result what the function has returned
 * @param revision the revision of the writes. Without writes, the revision that the function has
 *     read; 0 if it has not read either
 * @param <T> type of the result
 */
public record Committed<T>(T result, long revision) {}
