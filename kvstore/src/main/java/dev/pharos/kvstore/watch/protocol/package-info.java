/**
 * The interface between the gRPC services and the watch engine: requests, responses, the sink for responses, and the
 * options.
 *
 * <p>The gRPC services implement {@link dev.pharos.kvstore.watch.protocol.WatchSink} and write {@link
 * dev.pharos.kvstore.watch.protocol.WatchMessage}s.
 *
 * <p>Threads: any; every type is immutable. The interfaces document the threads on which they are called.
 */
@NullMarked
package dev.pharos.kvstore.watch.protocol;

import org.jspecify.annotations.NullMarked;
