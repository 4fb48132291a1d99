package io.metastore.core.fair;

/**
 * The requests of one caller on one connection. Both parts are compared by {@code equals}. A flow
 * decides the order of service, and never a permission.
 *
 * @param caller equal for all connections of one user, host and program
 */
public record Flow(Object caller, Object connection) {}
