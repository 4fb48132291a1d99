/**
 * The account of each caller of the client port: who it is, what it holds and what it costs.
 *
 * <p>Any thread may use these classes, and none of them blocks.
 */
@NullMarked
package io.metastore.app.account;

import org.jspecify.annotations.NullMarked;
