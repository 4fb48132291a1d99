/**
 * The number by which a build of MetaStore selects its faults and schedules. It serves MetaStore's
 * own tests, and is exported only to them. Any thread may use it.
 */
@NullMarked
package io.metastore.support.rotation;

import org.jspecify.annotations.NullMarked;
