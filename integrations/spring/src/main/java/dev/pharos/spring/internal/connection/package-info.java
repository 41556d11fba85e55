/**
 * The clients of an application, their properties, and the embedded server.
 *
 * <p>Threads: called while the application starts and stops.
 */
@NullMarked
package dev.pharos.spring.internal.connection;

import org.jspecify.annotations.NullMarked;
