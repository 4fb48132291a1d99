/**
 * What the count index and the key index share: the task that moves an index along LOG.
 *
 * <p>May use {@code core.mvcc}, {@code core.compact}, {@code core.task} and the storage SPI.
 */
@NullMarked
package io.metastore.core.index;

import org.jspecify.annotations.NullMarked;
