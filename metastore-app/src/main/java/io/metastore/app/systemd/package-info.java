/**
 * Notifications to a service manager, by systemd's protocol {@code sd_notify(3)}.
 *
 * <p>{@link io.metastore.app.systemd.ServiceNotifier} decides what is sent, on a thread of its own.
 * {@code NotifySocket} sends it. Nothing here runs unless {@code NOTIFY_SOCKET} is set, and a
 * failure to send never stops the server.
 */
@NullMarked
package io.metastore.app.systemd;

import org.jspecify.annotations.NullMarked;
