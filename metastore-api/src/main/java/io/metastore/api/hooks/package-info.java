/**
 * The service through which {@code metastore-junit} controls the members of {@code
 * metastore-embedded}, whose own types are relocated. Only for these two modules. It uses the typed
 * API alone.
 */
@NullMarked
package io.metastore.api.hooks;

import org.jspecify.annotations.NullMarked;
