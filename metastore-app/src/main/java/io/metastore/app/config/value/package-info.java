/**
 * Types of the values of settings, and their parsers.
 *
 * <p>A {@link io.metastore.app.config.value.Setting} joins a name, a default and a help text with a
 * parser. The parser turns the operator's text into a value, or refuses it with a reason that says
 * what is allowed: {@code must be true or false}. It looks at one value only. The package above
 * declares the settings of a server, and checks them against each other.
 *
 * <p>All types are immutable. This package does not log or print.
 */
@NullMarked
package io.metastore.app.config.value;

import org.jspecify.annotations.NullMarked;
