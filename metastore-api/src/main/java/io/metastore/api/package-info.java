/**
 * MetaStore as a library. Begin with {@link io.metastore.api.Metastore}.
 *
 * <ul>
 *   <li>Requests are immutable values: {@link io.metastore.api.Range}, {@link
 *       io.metastore.api.Put}, {@link io.metastore.api.Delete}, and a {@link io.metastore.api.Txn}
 *       of these, on {@link io.metastore.api.Keys}. Each returns a {@link io.metastore.api.Result}.
 *   <li>Long-lived objects are closed by the code that opened them: {@link io.metastore.api.Watch},
 *       {@link io.metastore.api.Lease}, {@link io.metastore.api.Lock.Held}, {@link
 *       io.metastore.api.Election.Leadership}.
 *   <li>Recipes are built on these: {@link io.metastore.api.PrefixCache}, {@link
 *       io.metastore.api.SharedCounter}, {@link io.metastore.api.FairSemaphore}, {@link
 *       io.metastore.api.InstanceRegistry}, {@link io.metastore.api.FairReadWriteLock}, {@link
 *       io.metastore.api.Barrier}.
 *   <li>Failures are {@link io.metastore.api.error.MetastoreException}s. Their three subclasses say
 *       whether the request was done and whether it may be repeated.
 * </ul>
 *
 * <p>Keys and values are {@link io.metastore.api.Bytes}; text is encoded as UTF-8. Every change of
 * the store gets the next revision. A read {@linkplain io.metastore.api.Range#at at} an earlier
 * revision shows the store as it was then, until that history is {@linkplain
 * io.metastore.api.Metastore#compact compacted}.
 *
 * <pre>
 *   revision 2  put /jobs/1 = new
 *   revision 3  put /jobs/1 = done    get("/jobs/1") → done     Range.of("/jobs/1").at(2) → new
 *   revision 4  delete /jobs/1        get("/jobs/1") → empty    Range.of("/jobs/1").at(3) → done
 * </pre>
 *
 * <p>All values are immutable and everything else is thread-safe, unless its documentation says
 * otherwise. No method takes or returns null.
 */
@NullMarked
package io.metastore.api;

import org.jspecify.annotations.NullMarked;
