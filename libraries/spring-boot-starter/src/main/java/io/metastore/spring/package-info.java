/**
 * Auto-configuration of the starter for Spring Boot 3.5 and 4.
 *
 * <p>The starter is compiled against Boot 3.5 and runs on both. So it uses no type that has moved
 * between them, except in the two health indicators. This package may use all packages below it. It
 * runs on the thread that starts the application.
 *
 * <p>All types of this package are internal, and any release may change them.
 */
@NullMarked
package io.metastore.spring;

import org.jspecify.annotations.NullMarked;
