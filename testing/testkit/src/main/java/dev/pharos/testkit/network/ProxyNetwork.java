package dev.pharos.testkit.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** The proxies of all members, and the network conditions between the members. Guarded by its own lock. */
public final class ProxyNetwork implements AutoCloseable {
    private static final int MAX_LINES = 2_000;

    private final SplittableRandom random;
    private final PeerIdentifier identifier = new PeerIdentifier();
    private final Map<String, MemberProxy> gates = new HashMap<>();
    private final Map<Route, LinkCondition> weather = new HashMap<>();
    private final Set<ProxiedConnection> lines = new HashSet<>();
    private boolean isClosed;

    public ProxyNetwork(SplittableRandom random) {
        this.random = random;
    }

    /**
     * Starts a proxy in front of a member.
     *
     * @param pid returns the id of the member's current process
     * @return the port at which other members reach this one
     */
    public synchronized int open(String member, int port, LongSupplier pid) throws IOException {
        identifier.know(member, pid);
        MemberProxy proxy = new MemberProxy(this, member, port);
        gates.put(member, proxy);
        return proxy.port();
    }

    public synchronized void set(Route route, LinkCondition now) {
        weather.put(route, now);
        notifyAll();
    }

    /** Restores normal conditions on all routes. */
    public synchronized void clear() {
        weather.clear();
        notifyAll();
    }

    /** Resets all connections on some routes, whichever member made them. */
    public void reset(Predicate<Route> which) {
        taken(proxiedConnection -> which.test(proxiedConnection.route())
                        || which.test(proxiedConnection.route().back()))
                .forEach(ProxiedConnection::reset);
    }

    /** Resets a random selection of all connections. */
    public void resetSome(int percent) {
        taken(proxiedConnection -> random.nextInt(100) < percent).forEach(ProxiedConnection::reset);
    }

    private synchronized List<ProxiedConnection> taken(Predicate<ProxiedConnection> which) {
        return new ArrayList<>(lines.stream().filter(which).toList());
    }

    PeerIdentifier identifier() {
        return identifier;
    }

    synchronized boolean mayConnect(Route route) {
        return !isClosed
                && lines.size() < MAX_LINES
                && random.nextInt(100) >= conditionOf(route).rejectedPercent();
    }

    private LinkCondition conditionOf(Route route) {
        return weather.getOrDefault(route, LinkCondition.FAIR);
    }

    /** Returns false if the network is already closed. */
    synchronized boolean add(ProxiedConnection proxiedConnection) {
        return !isClosed && lines.add(proxiedConnection);
    }

    synchronized void remove(ProxiedConnection proxiedConnection) {
        lines.remove(proxiedConnection);
        notifyAll();
    }

    /** Waits as long as the condition of the route delays data. Returns false if the connection has ended. */
    synchronized boolean pass(Route route, ProxiedConnection proxiedConnection) throws InterruptedException {
        int max = conditionOf(route).maxDelayMillis();
        long due =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(max == 0 ? 0 : max / 2 + random.nextInt(1 + max / 2));
        while (lines.contains(proxiedConnection)) {
            long left = TimeUnit.NANOSECONDS.toMillis(due - System.nanoTime());
            if (conditionOf(route).passage() == LinkCondition.Passage.HELD) {
                wait();
            } else if (left > 0) {
                wait(left);
            } else {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            gates.values().forEach(MemberProxy::close);
        }
        reset(route -> true);
    }
}
