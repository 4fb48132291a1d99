/**
 * Data directory of a member: the identity of its owner, the folders of its storage engine, and the
 * marks by which a start detects lost data.
 *
 * <p>{@link io.metastore.raft.directory.DataDirectory} lists the contents. While it is open no
 * other node can open it. A file of the directory is either replaced as a whole or checked when it
 * is read. So after a crash the next start either works or names the damaged file.
 *
 * <p>A directory can be moved or copied; a linked log has one owner ({@code LogOwner}). Under the
 * name etcd, the files are in the folder {@code member} ({@code MemberFolder}).
 *
 * <p>The starting thread opens the directory. Each class says which threads use it afterwards. This
 * package may use {@code options} and {@code ratis.file}.
 */
@NullMarked
package io.metastore.raft.directory;

import org.jspecify.annotations.NullMarked;
