package dev.pharos.server.process;

import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.network.ListenAddress;
import dev.pharos.server.network.ListenerProtocols;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.network.tls.TlsAcceptor;
import dev.pharos.server.network.tls.TlsAcceptor.Plaintext;
import dev.pharos.server.network.tls.TlsContext;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * The URLs of one {@code --listen-...-urls} flag. An address that has an http and an https URL serves both on one port.
 */
public record ListenUrls(List<ServerUrl> urls) {
    public List<ListenAddress> addresses() {
        return urls.stream().map(ListenUrls::address).distinct().toList();
    }

    /** Adds TLS to the protocols of the addresses that have a secure URL. */
    Function<ListenAddress, ListenerProtocols> secure(
            ListenerProtocols protocols, TlsContext tls, ReceiveBudget budget) {
        return address -> {
            List<ServerUrl> matching =
                    urls.stream().filter(url -> address(url).equals(address)).toList();
            Plaintext plaintext =
                    matching.stream().allMatch(ServerUrl::isSecure) ? Plaintext.REJECTED : Plaintext.ACCEPTED;
            return matching.stream().anyMatch(ServerUrl::isSecure)
                    ? protocols.withTls(new TlsAcceptor(tls, plaintext, budget))
                    : protocols;
        };
    }

    private static ListenAddress address(ServerUrl url) {
        return url.isUnix() ? ListenAddress.unix(Path.of(url.address())) : ListenAddress.tcp(url.host(), url.port());
    }
}
