/** Requests of the largest sizes, legal and illegal, on every way into a small member. */
@NullMarked
package io.metastore.app.largest;

import org.jspecify.annotations.NullMarked;
