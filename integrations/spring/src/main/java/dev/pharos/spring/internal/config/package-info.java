/**
 * {@code spring.config.import=pharos:}, and the refresh of the application when its keys change.
 *
 * <p>Threads: imports run on the thread that starts or refreshes the application. Refreshes have a thread of their own.
 */
@NullMarked
package dev.pharos.spring.internal.config;

import org.jspecify.annotations.NullMarked;
