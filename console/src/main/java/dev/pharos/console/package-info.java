/**
 * <b>What lives here.</b> {@link dev.pharos.console.ConsoleFiles} finds the files of the web console, which are the
 * resources in {@code dev/pharos/console/ui}.
 *
 * <p><b>Where it stands.</b> Below the server, which serves the files under {@code /ui/} and provides their data.
 *
 * <p><b>Thread.</b> Any.
 *
 * <p><b>May use.</b> Only the JDK.
 */
@NullMarked
package dev.pharos.console;

import org.jspecify.annotations.NullMarked;
