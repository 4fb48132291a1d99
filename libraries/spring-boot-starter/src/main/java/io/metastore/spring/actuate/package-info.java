/**
 * Health and metrics of a store, and the mask for its password in Actuator's endpoints.
 *
 * <p>Thread-safe. Probes run on the thread that asks. This package may use {@code store}, {@code
 * config} and {@code lock}.
 *
 * <p>All types of this package are internal, and any release may change them.
 */
@NullMarked
package io.metastore.spring.actuate;

import org.jspecify.annotations.NullMarked;
