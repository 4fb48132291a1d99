/**
 * Meaning of the settings that the server, the Spring starter and the Vert.x manager share.
 *
 * <p>It is not part of the public API: only MetaStore's own modules can read it. All types are
 * immutable, and use only the public API.
 */
@NullMarked
package io.metastore.api.setting;

import org.jspecify.annotations.NullMarked;
