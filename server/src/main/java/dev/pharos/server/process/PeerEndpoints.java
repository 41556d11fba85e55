package dev.pharos.server.process;

import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.api.http.HttpAccessPolicy;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.network.ConnectionLimit;
import dev.pharos.server.network.EventLoops;
import dev.pharos.server.network.ListenOptions;
import dev.pharos.server.network.ListenerGroup;
import dev.pharos.server.network.ListenerProtocols;
import dev.pharos.server.network.http.HttpConnection;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.network.tls.TlsContext;
import dev.pharos.server.observation.log.ServerLog;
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
        ServerOptions options = componentOptions.options();
        List<ServerUrl> urls = options.member().urls().listenPeer();
        ListenUrls listenUrls = new ListenUrls(urls);
        ListenOptions listenOptions = ListenOptions.of(listenUrls.addresses(), componentOptions.maxMessageBytes())
                .withSockets(options.service().sockets());
        RequestHandler guarded = HttpAccessPolicy.forNonBrowserClients(options.ownHosts(), requestHandler);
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
