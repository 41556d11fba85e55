/**
 * The gRPC methods for administration (members, maintenance, authentication), and for the locks and elections that
 * servers implement.
 *
 * <p>Threads: thread-safe; futures complete on the network thread.
 */
@NullMarked
package dev.pharos.client.rpc;

import org.jspecify.annotations.NullMarked;
