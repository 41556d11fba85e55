package dev.pharos.server.endpoint;

import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.http.HttpAccessPolicy;
import dev.pharos.server.http.exchange.HttpConnection;
import dev.pharos.server.http.exchange.RequestHandler;
import dev.pharos.server.listen.ConnectionLimit;
import dev.pharos.server.listen.EventLoops;
import dev.pharos.server.listen.ListenOptions;
import dev.pharos.server.listen.ListenerGroup;
import dev.pharos.server.listen.ListenerProtocols;
import dev.pharos.server.logging.ServerLog;
import dev.pharos.server.receive.ReceiveBudget;
import dev.pharos.server.resources.ComponentOptions;
import dev.pharos.server.tls.TlsContext;
import java.time.Duration;
import java.util.List;

/** The listeners for other members. They open before the member joins its cluster, because joining needs them. */
public final class PeerEndpoints {
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(200);

    private PeerEndpoints() {}

    /**
     * What the connections of peers must satisfy.
     *
     * @param incompleteMessages memory for messages that are not complete yet
     */
    public record Admission(TlsContext tls, ConnectionLimit connections, ReceiveBudget incompleteMessages) {}

    /** Opens the listeners for all peer URLs, or none if one fails. Closing the result closes them. */
    public static AutoCloseable open(
            ComponentOptions componentOptions,
            EventLoops eventLoops,
            RequestHandler requestHandler,
            Admission admission,
            ServerLog log) {
        List<ServerUrl> urls = componentOptions.options().member().urls().listenPeer();
        ListenUrls listenUrls = new ListenUrls(urls);
        ListenOptions listenOptions = ListenOptions.of(listenUrls.addresses(), componentOptions.maxMessageBytes())
                .withReuse(ClientEndpoints.socketReuse(
                        componentOptions.options().service().sockets()));
        RequestHandler guarded =
                HttpAccessPolicy.forPrograms(componentOptions.options().ownHosts(), requestHandler);
        ListenerProtocols http = ListenerProtocols.httpOnly(
                pipeline -> HttpConnection.install(pipeline, guarded, admission.incompleteMessages()));
        ListenerGroup listener = ListenerGroup.start(
                listenOptions,
                listenUrls.secure(http, admission.tls(), admission.incompleteMessages()),
                eventLoops,
                admission.connections());
        urls.forEach(url ->
                log.info("serving peer traffic").with("address", url.address()).write());
        return () -> listener.stop(DRAIN_TIMEOUT);
    }
}
