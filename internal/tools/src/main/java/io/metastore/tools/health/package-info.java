/**
 * The rules that find a cluster's problems, and the merge of its members' events, for the command
 * line and the REST API.
 *
 * <p>Everything here is immutable, and uses only the messages of the protocol.
 */
@NullMarked
package io.metastore.tools.health;

import org.jspecify.annotations.NullMarked;
