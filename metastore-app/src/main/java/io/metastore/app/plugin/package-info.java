/**
 * Installed storage engines: the server's own, and those in the folder of plug-ins.
 *
 * <p>Each plug-in is a folder with the engine's jars and has a class loader of its own. A damaged
 * jar or a conflict between two plug-ins therefore causes one warning and does not affect other
 * engines. {@link io.metastore.app.plugin.EngineCheck} tests an engine in a temporary folder.
 *
 * <p>The thread that starts the process loads the plug-ins. Any thread may use their engines.
 */
@NullMarked
package io.metastore.app.plugin;

import org.jspecify.annotations.NullMarked;
