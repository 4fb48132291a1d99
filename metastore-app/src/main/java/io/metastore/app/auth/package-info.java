/**
 * Proofs of identity: hashing and checking of users' passwords, users in certificates. No other
 * part of the server stores or logs a password.
 *
 * <p>{@link io.metastore.app.auth.CertificateUser} passes the user that a client's certificate
 * names from the port to the services.
 *
 * <p>{@link io.metastore.app.auth.InitialRoot} turns authentication on at the start.
 *
 * <p>{@link io.metastore.app.auth.Passwords} is thread-safe and has threads of its own.
 */
@NullMarked
package io.metastore.app.auth;

import org.jspecify.annotations.NullMarked;
