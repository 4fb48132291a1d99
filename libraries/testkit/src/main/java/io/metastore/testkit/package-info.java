/**
 * What the contract for engines needs beyond JUnit: waiting for a condition, and the options of a
 * short-lived JVM. Not for programs. Any thread may use these tools.
 */
@NullMarked
package io.metastore.testkit;

import org.jspecify.annotations.NullMarked;
