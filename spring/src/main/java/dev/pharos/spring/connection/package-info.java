/**
 * <b>What lives here.</b> The clients of an application, their properties, and the embedded server.
 *
 * <p><b>Where it stands.</b> At the bottom of the starter. It is used before the application context exists, too.
 *
 * <p><b>Thread.</b> Called while the application starts and stops.
 *
 * <p><b>May use.</b> The client, and the server if the application has it.
 */
@NullMarked
package dev.pharos.spring.connection;

import org.jspecify.annotations.NullMarked;
