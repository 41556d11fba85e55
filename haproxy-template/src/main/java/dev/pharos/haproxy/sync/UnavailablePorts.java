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
import java.util.function.Function;

/**
 * Finds addresses that HAProxy can't bind, because another process uses them or this machine doesn't have them.
 * HAProxy's check doesn't bind addresses, so they only show when a start or a reload fails. Not thread-safe.
 *
 * <p>This class finds them by binding them itself. If this process hasn't started HAProxy, HAProxy may have more
 * permissions or another network, so the result is a guess that expires after {@link #GUESS_LIFETIME}.
 */
final class UnavailablePorts {
    static final Duration GUESS_LIFETIME = Duration.ofMinutes(10);

    /**
     * The reason for an address that only HAProxy has failed to bind. It also expires after {@link #GUESS_LIFETIME}.
     */
    private static final String REPORTED_BY_HAPROXY = "HAProxy could not bind the address";

    private static final int MAX_PER_SECTION = 8;

    private final boolean isChild;
    private final String inUse = inUse();
    private final Map<Bind, Finding> findings = new LinkedHashMap<>();

    private record Finding(String reason, long foundAt) {
        boolean isOnlyReported() {
            return reason.equals(REPORTED_BY_HAPROXY);
        }
    }

    /** @param isChild whether this process starts HAProxy */
    UnavailablePorts(boolean isChild) {
        this.isChild = isChild;
    }

    /** Returns the system's localized error message for an address that is in use. */
    private static String inUse() {
        try (ServerSocketChannel taken = ServerSocketChannel.open(StandardProtocolFamily.INET)) {
            taken.bind(null);
            int port = taken.socket().getLocalPort();
            return obstacle(StandardProtocolFamily.INET, "127.0.0.1", port).orElse("");
        } catch (IOException noNetwork) {
            // Nothing can be bound then, so the reasons don't have to be distinguished.
            return "";
        }
    }

    /**
     * Finds the addresses that may have caused a failure. An address that overlaps one of HAProxy's own addresses is
     * included, because HAProxy's socket may mask a conflict with another process.
     *
     * @param running the configuration whose addresses HAProxy has bound; empty if it isn't running
     * @param failure HAProxy's error message
     */
    Map<Bind, String> findAfterFailure(String running, String wanted, String failure, long now) {
        // If HAProxy isn't running for another reason, a missing permission of this process says nothing about HAProxy.
        return find(
                running,
                wanted,
                now,
                bind -> obstacle(bind)
                        .filter(reason -> isChild || !running.isEmpty() || reason.equals(inUse))
                        .or(() -> Optional.of(REPORTED_BY_HAPROXY)
                                .filter(reason ->
                                        failure.contains(bind.section().label() + ": cannot bind"))));
    }

    /** Finds the addresses that would make a reload fail. */
    Map<Bind, String> findBeforeReload(String running, String wanted, long now) {
        List<Bind> bound = HaproxyConfig.of(running).binds();
        return find(running, wanted, now, bind -> {
            List<Bind> failed = ofSameSection(bind);
            if (failed.stream().map(findings::get).anyMatch(Finding::isOnlyReported)) {
                // The probe says nothing about this section, which could otherwise fail a reload with each new port.
                return Optional.of(REPORTED_BY_HAPROXY);
            }
            // HAProxy's own addresses appear to be in use. Ignore that, unless this section has already failed.
            boolean isOwn = failed.isEmpty() && bound.stream().anyMatch(bind::overlaps);
            return obstacle(bind).filter(reason -> !(isOwn && reason.equals(inUse)));
        });
    }

    private Map<Bind, String> find(String running, String wanted, long now, Function<Bind, Optional<String>> check) {
        areFreeAgain(now);
        Set<String> passed = new HashSet<>();
        findings.keySet().forEach(bind -> passed.add(bind.address()));
        List<Bind> bound = HaproxyConfig.of(running).binds();
        Map<Bind, String> found = new LinkedHashMap<>();
        for (Bind bind : HaproxyConfig.of(wanted).binds()) {
            if (passed.add(bind.address()) && bound.stream().noneMatch(bind::isSameAs)) {
                check.apply(bind).ifPresent(reason -> found.put(bind, reason));
            }
        }
        found.forEach((bind, reason) -> remember(bind, new Finding(reason, now)));
        return known();
    }

    private void remember(Bind bind, Finding finding) {
        List<Bind> earlier = ofSameSection(bind);
        // HAProxy's bind failures for a section expire together, or each new port would extend the expiry.
        Finding kept = earlier.stream()
                .map(findings::get)
                .filter(other -> other.isOnlyReported() && finding.isOnlyReported())
                .findFirst()
                .orElse(finding);
        findings.put(bind, kept);
        if (earlier.size() >= MAX_PER_SECTION) {
            findings.remove(earlier.get(0));
        }
    }

    private List<Bind> ofSameSection(Bind bind) {
        return findings.keySet().stream()
                .filter(other -> other.section().label().equals(bind.section().label()))
                .toList();
    }

    /** Returns the addresses that are unavailable, with the reasons. */
    Map<Bind, String> known() {
        Map<Bind, String> reasons = new LinkedHashMap<>();
        findings.forEach((bind, finding) -> reasons.put(bind, finding.reason()));
        return reasons;
    }

    /** Returns whether HAProxy may be able to bind one of the addresses again, and forgets those. */
    boolean areFreeAgain(long now) {
        return findings.entrySet().removeIf(entry -> {
            boolean isOver = now - entry.getValue().foundAt() >= GUESS_LIFETIME.toNanos();
            return entry.getValue().isOnlyReported()
                    ? isOver
                    : (isOver && !isChild) || obstacle(entry.getKey()).isEmpty();
        });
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
        } catch (IOException | IllegalArgumentException | UnsupportedOperationException rejected) {
            return Optional.of("HAProxy cannot listen on the address (%s)".formatted(rejected.getMessage()));
        }
    }
}
