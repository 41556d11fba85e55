/**
 * Watches that deliver every change of their keys, in order and without gaps. {@code Client.watch} starts one from
 * {@link WatchOptions}, and {@code WatchSession} explains how it works.
 */
@NullMarked
package dev.pharos.client.watch;

import org.jspecify.annotations.NullMarked;
