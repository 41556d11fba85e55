/** The network listeners: {@link ListenerGroup} binds addresses and serves gRPC, HTTP/1.1 or both on each. */
@NullMarked
package dev.pharos.server.network;

import org.jspecify.annotations.NullMarked;
