/**
 * The commands of the command line client, such as {@code metastore get}. {@link
 * io.metastore.tools.command.ClientCommands} lists them. They use only the public API and {@code
 * io.metastore.protocol.history}, so they work with etcd too. {@code restore} also reads backups,
 * through a {@link io.metastore.tools.command.BackupReader}.
 *
 * <p>A command runs on the main thread, prints through {@code tools.terminal}, and returns one of
 * the {@link io.metastore.tools.ExitCodes}.
 */
@NullMarked
package io.metastore.tools.command;

import org.jspecify.annotations.NullMarked;
