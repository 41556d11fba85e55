package dev.pharos.haproxy.sync;

import dev.pharos.haproxy.config.Bind;
import dev.pharos.haproxy.config.HaproxyConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds addresses that HAProxy can't bind, because another program uses them or this machine doesn't have them.
 * HAProxy's check doesn't bind addresses, so they only show when a start or a reload fails. Not thread-safe.
 *
 * <p>This class finds them by binding them itself. If this program hasn't started HAProxy, HAProxy may have more
 * permissions or another network, so the result is a guess that expires after {@link #GUESS}.
 */
final class UnavailablePorts {
    static final Duration GUESS = Duration.ofMinutes(10);

    private final boolean isChild;
    private final String inUse = inUse();
    private Map<Bind, String> known = Map.of();
    private long guessedAt;

    /**
     * Creates the object without known addresses.
     *
     * @param isChild whether this program starts HAProxy
     */
    UnavailablePorts(boolean isChild) {
        this.isChild = isChild;
    }

    /** Returns the system's localized error message for an address that is in use. */
    private static String inUse() {
        try (ServerSocketChannel taken = ServerSocketChannel.open(StandardProtocolFamily.INET)) {
            taken.bind(null);
            return obstacle(
                            StandardProtocolFamily.INET,
                            "127.0.0.1",
                            taken.socket().getLocalPort())
                    .orElse("");
        } catch (IOException noNetwork) {
            // Nothing can be bound then, so the reasons don't have to be distinguished.
            return "";
        }
    }

    /**
     * Finds the addresses that may have caused a failure.
     *
     * @param running the configuration whose addresses HAProxy has bound; empty if it isn't running
     */
    Map<Bind, String> find(String running, String wanted, long now) {
        areFreeAgain(now);
        Map<Bind, String> found = new LinkedHashMap<>(known);
        Set<String> passed = new HashSet<>();
        found.keySet().forEach(bind -> passed.add(bind.address()));
        List<Bind> bound = HaproxyConfig.of(running).binds();
        for (Bind bind : HaproxyConfig.of(wanted).binds()) {
            if (passed.add(bind.address()) && bound.stream().noneMatch(bind::isSameAs)) {
                // HAProxy itself makes the addresses that it has look used.
                boolean isOwn = bound.stream().anyMatch(bind::overlaps);
                // If HAProxy isn't running for another reason, a missing permission of this program says nothing about
                // HAProxy.
                obstacle(bind)
                        .filter(reason -> !(isOwn && reason.equals(inUse)))
                        .filter(reason -> isChild || !running.isEmpty() || reason.equals(inUse))
                        .ifPresent(reason -> found.put(bind, reason));
            }
        }
        guessedAt = found.size() > known.size() ? now : guessedAt;
        known = found;
        return found;
    }

    /** Returns the addresses that were found last. */
    Map<Bind, String> known() {
        return known;
    }

    /** Returns whether HAProxy may be able to bind one of the addresses again, and forgets those. */
    boolean areFreeAgain(long now) {
        boolean isOver = !isChild && now - guessedAt >= GUESS.toNanos();
        Map<Bind, String> left = new LinkedHashMap<>(known);
        boolean areFree =
                left.keySet().removeIf(bind -> isOver || obstacle(bind).isEmpty());
        known = left;
        return areFree;
    }

    private static Optional<String> obstacle(Bind bind) {
        boolean isIp6 = bind.host().contains(":") || bind.isForAll();
        return obstacle(
                isIp6 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET,
                bind.isForAll() ? "::" : bind.host(),
                bind.firstPort());
    }

    /** Binds the address for a moment, without accepting connections. */
    private static Optional<String> obstacle(StandardProtocolFamily family, String host, int port) {
        try (SocketChannel probe = SocketChannel.open(family)) {
            probe.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            probe.bind(new InetSocketAddress(host, port));
            return Optional.empty();
        } catch (IOException | IllegalArgumentException | UnsupportedOperationException refused) {
            return Optional.of("HAProxy cannot listen there (%s)".formatted(refused.getMessage()));
        }
    }
}
