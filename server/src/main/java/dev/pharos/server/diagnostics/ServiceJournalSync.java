package dev.pharos.server.diagnostics;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Saves the {@link ServiceJournal}, and exchanges it with the other members. A member that was down, or that has
 * replaced another one, thereby gets the events that it has missed, with their real times. Thread-safe.
 *
 * <p>A member asks for the events in a range of revisions. The first line of the response is the revision up to which
 * the response is complete, and each further line is an event.
 */
public final class ServiceJournalSync implements RequestHandler, AutoCloseable {
    private static final int SECONDS_PER_EXCHANGE = 3;
    private static final int EVENTS_PER_RESPONSE = 2000;

    private final ServiceJournal journal;
    private final ClusterMonitor monitor;
    private final PeerClient peers;
    private final long self;

    /** For each member, the revision up to which its events have been copied. */
    private final Map<Long, Long> copied = new ConcurrentHashMap<>();

    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    public ServiceJournalSync(ServiceJournal journal, ClusterMonitor monitor, PeerClient peers, long self) {
        this.journal = journal;
        this.monitor = monitor;
        this.peers = peers;
        this.self = self;
    }

    public void start() {
        repeat(monitor.executor(), journal::save, 1, 1, TimeUnit.SECONDS);
        repeat(monitor.executor(), this::askOthers, 0, SECONDS_PER_EXCHANGE, TimeUnit.SECONDS);
    }

    private void askOthers() {
        ClusterSnapshot cluster = monitor.current();
        copied.keySet()
                .retainAll(cluster.members().stream().map(ClusterMember::id).toList());
        for (ClusterMember other : cluster.members()) {
            if (other.id() != self && !cluster.unreachable().contains(other.id())) {
                ask(other);
            }
        }
    }

    /** A failed request is repeated at the next exchange. Members that run etcd always reject it. */
    private void ask(ClusterMember other) {
        long after = copied.getOrDefault(other.id(), 0L);
        long through = journal.revision();
        if (after < through && asked.add(other.id())) {
            whenDone(
                    peers.serviceEvents(other, after, through).thenApply(lines -> merge(other, lines)),
                    (events, failure) -> {
                        asked.remove(other.id());
                        if (failure == null && events >= EVENTS_PER_RESPONSE) {
                            ask(other);
                        }
                    });
        }
    }

    /** Returns the number of events in the response. */
    private int merge(ClusterMember other, String response) {
        List<String> lines = response.lines().toList();
        long complete = Long.parseLong(lines.get(0));
        lines.stream().skip(1).forEach(line -> ServiceJournal.decode(line).ifPresent(journal::add));
        copied.merge(other.id(), complete, Math::max);
        return lines.size() - 1;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        String range = exchange.head().path().substring(PeerClient.SERVICE_EVENTS_PATH.length());
        detach(CompletableFuture.completedFuture(range.split("/", -1))
                .thenApplyAsync(ends -> respond(Long.parseLong(ends[0]), Long.parseLong(ends[1])), monitor.executor())
                .exceptionally(malformedOrStopping -> CompleteHttpResponse.empty(400))
                .thenAccept(exchange::respond));
        return ExchangeListener.IGNORING;
    }

    private CompleteHttpResponse respond(long after, long wanted) {
        long through = Math.min(wanted, journal.revision());
        List<ServiceEvent> events = journal.between(after, through);
        events.sort(Comparator.comparingLong(ServiceEvent::revision));
        long complete = events.size() > EVENTS_PER_RESPONSE
                ? events.get(EVENTS_PER_RESPONSE).revision()
                : through;
        StringBuilder text = new StringBuilder(complete + "\n");
        events.stream()
                .takeWhile(event -> event.revision() <= complete)
                .forEach(event -> text.append(ServiceJournal.encode(event)));
        return CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, text.toString());
    }

    @Override
    public void close() {
        journal.save();
    }
}
