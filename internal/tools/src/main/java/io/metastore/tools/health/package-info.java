/**
 * The rules that find a cluster's problems, for {@code metastore status} and the REST API.
 *
 * <p>Everything here is immutable, and uses only the messages of the protocol.
 */
@NullMarked
package io.metastore.tools.health;

import org.jspecify.annotations.NullMarked;
