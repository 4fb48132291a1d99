/**
 * Tools for MetaStore's own tests: a real etcd server to compare with, a network of members with
 * faults, folders in memory, and lists of revoked certificates. Tools for one subject are in the
 * packages below. Nothing of this is published.
 *
 * <p>Any thread may use these tools. They depend on no module of MetaStore except the API and the
 * testkit, so that the tests of every other module can use them.
 */
@NullMarked
package io.metastore.support;

import org.jspecify.annotations.NullMarked;
