package dev.pharos.server.process.warmup;

import dev.pharos.server.network.ListenerProtocols;

/** The protocols to warm up: the handlers of a listener with stub services. */
public interface WarmUpTarget extends AutoCloseable {
    ListenerProtocols protocols();

    @Override
    void close();
}
