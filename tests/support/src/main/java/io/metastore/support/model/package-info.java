/**
 * A plain model of etcd's data model, and random programs that compare a real implementation with
 * it.
 *
 * <p>{@link io.metastore.support.model.Model} keeps a complete copy of the keys for every revision,
 * and answers each {@link io.metastore.support.model.Command} by a search through one copy. It is
 * slow and simple, so that a reader can check it against the contract. {@link
 * io.metastore.support.model.ModelCheck} makes programs from a seed and runs each on the model and
 * on a {@link io.metastore.support.model.Subject}, the implementation under test. A program
 * consists of commands in random drains, reads, watches, flushes, crashes, restarts, and steps of a
 * purge that may stay unfinished. When an answer differs, the check shortens the program and
 * reports it with its seed.
 *
 * <p>The package uses the API's terms and error codes, but nothing of core. Core's tests use this
 * kit, so a dependency on core would be circular, and authors of plug-ins should not need core. The
 * adapter that makes core a subject is therefore among core's tests, which run it on each engine.
 * Any other implementation of the API can be a subject too. For the same reason commands and
 * answers are records of this package, not etcd's messages; records also print and compare field by
 * field.
 *
 * <p>Keys and values are strings with one character, 0 to 255, for each byte: so the order of
 * strings is etcd's order of keys. All classes are used by one thread.
 */
@NullMarked
package io.metastore.support.model;

import org.jspecify.annotations.NullMarked;
