/**
 * Reproductions of the defects of Apache Ratis that this module's README lists. They run against
 * the published jars, and use no other module of this project.
 *
 * <p>A test passes as long as its defect exists. If it fails in {@link
 * io.metastore.defects.Defect}, the release of Ratis has a correction, and the message names the
 * workaround that can go. Any other failure means that the reproduction must be adapted.
 *
 * <p>Most tests start one real {@link io.metastore.defects.Server} and play its peers, with {@link
 * io.metastore.defects.Messages} to it and the answers of {@link io.metastore.defects.Peers}. No
 * timer of Ratis runs out unless the test shortens it.
 */
package io.metastore.defects;
