/**
 * What a member and the RocksDB engine tell each other about blob files. It is no part of the
 * storage SPI, and only for MetaStore's own modules.
 */
@NullMarked
package io.metastore.api.blob;

import org.jspecify.annotations.NullMarked;
