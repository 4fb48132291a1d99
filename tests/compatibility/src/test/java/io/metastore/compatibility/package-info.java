/**
 * Checks that programs and scripts which follow the manual of the last release work on this build.
 * {@code OffersIT} compares the names that users type, and {@code ProgramsIT} compiles and runs the
 * release's examples.
 */
@NullMarked
package io.metastore.compatibility;

import org.jspecify.annotations.NullMarked;
