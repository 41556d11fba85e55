/** {@link Synchronizer} updates HAProxy from the registry, one round at a time. {@link SyncLoop} starts the rounds. */
@NullMarked
package dev.pharos.haproxy.sync;

import org.jspecify.annotations.NullMarked;
