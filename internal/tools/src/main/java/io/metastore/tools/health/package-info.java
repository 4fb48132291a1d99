/**
 * The rules that find a cluster's problems, the merge of its members' events, and the JSON of
 * events and traffic, for the command line and the REST API.
 *
 * <p>Everything here is immutable, and uses only the messages of the protocol and the rows of
 * results.
 */
@NullMarked
package io.metastore.tools.health;

import org.jspecify.annotations.NullMarked;
