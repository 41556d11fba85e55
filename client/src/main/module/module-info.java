/**
 * An automatic module cannot require anything, so the JVM would not resolve the libraries below that are real modules.
 * The other Pharos libraries use the internal packages.
 */
module dev.pharos.client {
    requires transitive dev.pharos.wire;
    requires transitive com.google.protobuf;
    requires transitive io.grpc;
    requires com.google.common;
    requires com.google.gson;
    requires io.grpc.netty;
    requires io.netty.buffer;
    requires io.netty.codec.http2;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.handler.proxy;
    requires io.netty.transport;
    requires io.netty.transport.unix.common;
    requires java.logging;
    requires java.naming;
    requires static org.jspecify;
    requires static com.google.errorprone.annotations;

    exports dev.pharos.client;
    exports dev.pharos.client.internal;
    exports dev.pharos.client.internal.channel;
    exports dev.pharos.client.internal.failover;
    exports dev.pharos.client.internal.watch;
    exports dev.pharos.client.kv;
    exports dev.pharos.client.lease;
    exports dev.pharos.client.metrics;
    exports dev.pharos.client.model;
    exports dev.pharos.client.rpc;
    exports dev.pharos.client.watch;
}
