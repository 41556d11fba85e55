package dev.pharos.client.internal;

/** Marks the network thread, which must not block: it delivers the responses that a blocking call waits for. */
public interface TransportThread {}
