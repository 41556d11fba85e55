package dev.pharos.discovery.registration;

import dev.pharos.client.model.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Optional;

/**
 * The address at which other machines can most likely reach this machine.
 *
 * <p>The address is the source address of packets to the registry, because consumers reach the same registry. If the
 * registry runs on this machine, the source address of packets to other machines is used instead, because consumers may
 * run on other machines.
 *
 * @param reason a human-readable explanation of how the address was detected
 */
public record AdvertisedAddress(String host, String reason) {
    /** Addresses reserved for documentation, which are routed like most others (RFC 5737, RFC 3849). */
    private static final List<String> OTHER_MACHINES = List.of("198.51.100.1", "2001:db8::1");

    private static final int DISCARD_PORT = 9;

    /** Detects the address. Sends no packets, but may query DNS. */
    public static AdvertisedAddress detect(List<Endpoint> registry) {
        for (Endpoint endpoint : registry) {
            InetAddress source = sourceTowards(endpoint.host(), endpoint.port());
            if (!source.isLoopbackAddress()) {
                return new AdvertisedAddress(text(source), "packets to " + endpoint + " leave from " + text(source));
            }
        }
        for (String remote : OTHER_MACHINES) {
            InetAddress source = sourceTowards(remote, DISCARD_PORT);
            if (!source.isLoopbackAddress()) {
                return new AdvertisedAddress(
                        text(source),
                        "the registry " + registry + " is on this machine, and packets to other machines leave from "
                                + text(source));
            }
        }
        return new AdvertisedAddress(
                text(InetAddress.getLoopbackAddress()),
                "this machine has no route to other machines, and no non-loopback route to the registry " + registry);
    }

    /** Whether this machine reaches the registry over loopback, so that all consumers may be here, too. */
    static boolean isRegistryLocal(List<Endpoint> registry) {
        return registry.stream()
                .allMatch(endpoint ->
                        sourceTowards(endpoint.host(), endpoint.port()).isLoopbackAddress());
    }

    /** Whether the network is down, so that the address is a loopback address although the registry is elsewhere. */
    boolean isUnusableFor(List<Endpoint> registry) {
        if (!isLoopback(host)) {
            return false;
        }
        boolean hasRoute = registry.stream()
                .anyMatch(endpoint -> !endpoint.path().isEmpty()
                        || routeTo(endpoint.host(), endpoint.port()).isPresent());
        // The network may have come up since this address was detected.
        return !hasRoute || !isLoopback(detect(registry).host());
    }

    /** Whether the host is a loopback address. Doesn't query DNS. */
    static boolean isLoopback(String host) {
        return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
    }

    private static InetAddress sourceTowards(String host, int port) {
        return routeTo(host, port).orElse(InetAddress.getLoopbackAddress());
    }

    /** Returns the source address that the system chooses for a connected datagram socket. */
    private static Optional<InetAddress> routeTo(String host, int port) {
        InetSocketAddress target = new InetSocketAddress(host, port);
        try (DatagramChannel channel = DatagramChannel.open()) {
            if (!target.isUnresolved()) {
                channel.connect(target);
                return Optional.of(((InetSocketAddress) channel.getLocalAddress()).getAddress());
            }
        } catch (IOException | UnsupportedAddressTypeException unreachable) {
            // There may be a route to another address.
        }
        return Optional.empty();
    }

    private static String text(InetAddress address) {
        String host = address.getHostAddress();
        int scope = host.indexOf('%');
        return scope < 0 ? host : host.substring(0, scope);
    }
}
