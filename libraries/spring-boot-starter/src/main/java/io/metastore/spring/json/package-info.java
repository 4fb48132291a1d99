/**
 * Codecs of typed values, made from the application's Jackson.
 *
 * <p>Jackson is optional. Only the nested classes of {@code JsonCodecsAutoConfiguration} name its
 * types, and Boot loads such a class only if the application has that version of Jackson.
 *
 * <p>This package may use {@code store}.
 */
@NullMarked
package io.metastore.spring.json;

import org.jspecify.annotations.NullMarked;
