/** The table of cluster versions. It grows with the releases, so it is no public API. */
@NullMarked
package io.metastore.core.version;

import org.jspecify.annotations.NullMarked;
