/**
 * File operations that differ between Linux, macOS and Windows: syncs, atomic replacement, private
 * files and folders, owners, locks and recursive deletion (ADR 75).
 *
 * <p>It is not part of the public API: only MetaStore's own modules can read it. Any thread may
 * call it. It uses no other package of MetaStore.
 */
@NullMarked
package io.metastore.api.file;

import org.jspecify.annotations.NullMarked;
