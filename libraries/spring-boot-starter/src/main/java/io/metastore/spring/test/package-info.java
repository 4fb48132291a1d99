/**
 * Support for Spring's tests, with or without {@code @MetastoreTest}. Only Spring's test framework
 * loads this package.
 *
 * <p>It runs on the threads of the tests, and may use {@code store}.
 */
@NullMarked
package io.metastore.spring.test;

import org.jspecify.annotations.NullMarked;
