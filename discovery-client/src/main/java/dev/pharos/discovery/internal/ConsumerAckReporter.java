package dev.pharos.discovery.internal;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.Objects.requireNonNull;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.model.InternalSnapshots;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.recipes.internal.telemetry.LocalProcess;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.SessionListener;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.proto.pharospb.AcknowledgeRequest;
import dev.pharos.wire.proto.pharospb.AcknowledgeResponse;
import dev.pharos.wire.proto.pharospb.ConsumersGrpc;
import dev.pharos.wire.proto.pharospb.Position;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the registry which revision of each service this process has seen, so that draining instances learn when
 * no consumer calls them any more, and operators see where self-preservation keeps instances.
 *
 * <p>The reporter sends the revisions to its member, which writes one acknowledgement for all its consumers
 * ({@code pharospb.Consumers}). If the member rejects that RPC, as etcd and the agent do, the reporter writes its own
 * key for each service.
 *
 * <p>Thread-safe. The fields belong to the client's event loop.
 */
public final class ConsumerAckReporter implements AutoCloseable {
    private static final Duration OWN_TTL = Duration.ofSeconds(10);

    /** A dead consumer delays drains for its TTL, so a longer lease isn't shared. */
    private static final Duration MAX_TTL = Duration.ofSeconds(30);

    /**
     * An acknowledgement waits this long, so that it does not compete with the same event on its way to the other
     * consumers. Until they have it, they still call the instance.
     */
    private static final long DELAY_MILLIS = 20;

    private static final int BATCH_BYTES = 32 * 1024;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** How long keys stay while others are being written in their place. */
    private static final long TAKE_OVER_MILLIS = 2_000;

    private static final long RETRY_AFTER_REJECTION_MILLIS = 60_000;

    /** No key of an instance is empty. */
    private static final String NO_KEY = "";

    private final Client client;
    private final ClusterChannel channel;
    private final SharedSessions sessions;
    private final long id = UUID.randomUUID().getLeastSignificantBits();
    private final String process = LocalProcess.pid() + "@" + LocalProcess.host();

    /** Keyed by the prefix of the service's acknowledgements, like the next three fields. */
    private final Map<String, ConsumerAck> acks = new HashMap<>();

    private final Set<String> delayed = new HashSet<>();
    private final Set<String> unsent = new HashSet<>();
    private final Map<String, PersistentKey> keys = new HashMap<>();

    private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(1));
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Null until the first service is followed. */
    private SharedSessions.@Nullable Use use;

    private Subscription leaseSubscription = () -> {};

    /** 0 while there is none. */
    private long lease;

    private @Nullable AckStream stream;
    private boolean writesKeys;
    private boolean isPaused;
    private volatile boolean isClosed;

    public ConsumerAckReporter(Client client, SharedSessions sessions) {
        this.client = client;
        this.channel = client.rpc().channel();
        this.sessions = sessions;
        this.writesKeys = !channel.mayUseExtensions();
    }

    /** Returns the prefix under which this client's application acknowledges a service. */
    public String prefixOf(DiscoveryKeys registry, String service) {
        return ApplicationKeys.of(client.application(), client.user()).ackPrefix(registry, service);
    }

    /** Starts to follow a service, and acknowledges this state of it. */
    public void add(String prefix, ServiceSnapshot snapshot) {
        execute(() -> {
            acks.put(prefix, ackOf(snapshot));
            if (use == null) {
                chooseSession();
            }
            onChanged(prefix);
        });
    }

    /**
     * Acknowledges a change if it concerns a draining instance or overrides one that is not registered, or if
     * self-preservation has started or ended. A service without instances has no record of overrides, so each of its
     * changes is acknowledged.
     */
    public void onChange(String prefix, ServiceSnapshot before, ServiceSnapshot after) {
        if (after.draining().stream().anyMatch(id -> wasWritten(id, before, after))
                || absentOverrideRevision(before) != absentOverrideRevision(after)
                || after.isEmpty()
                || isPreserving(before) != isPreserving(after)) {
            execute(() -> {
                ConsumerAck ack = ackOf(after);
                ConsumerAck previous = acks.replace(prefix, ack);
                if (previous != null && !previous.equals(ack) && delayed.add(prefix)) {
                    schedule(DELAY_MILLIS, () -> {
                        delayed.remove(prefix);
                        onChanged(prefix);
                    });
                }
            });
        }
    }

    /** Each write yields a new object, which is equal to the previous one if an override hides the difference. */
    @SuppressWarnings("ReferenceEquality") // The writer waits for an acknowledgement in that case too.
    private static boolean wasWritten(String id, ServiceSnapshot before, ServiceSnapshot after) {
        return before.withoutFailover().find(id).orElse(null)
                != after.withoutFailover().find(id).orElse(null);
    }

    private ConsumerAck ackOf(ServiceSnapshot snapshot) {
        return ConsumerAck.of(snapshot.revision(), isPreserving(snapshot)).from(process);
    }

    /** Failover can hide preserved instances that callers with a filter still use. */
    private static boolean isPreserving(ServiceSnapshot snapshot) {
        return !snapshot.preserved().isEmpty()
                || !snapshot.withoutFailover().preserved().isEmpty();
    }

    private static long absentOverrideRevision(ServiceSnapshot snapshot) {
        return InternalSnapshots.absentOverrideRevision(snapshot.withoutFailover());
    }

    public void remove(String prefix) {
        execute(() -> {
            acks.remove(prefix);
            onChanged(prefix);
        });
    }

    /** Moves to the session of a registration, if that saves a lease. */
    public void onRegistered() {
        execute(() -> {
            if (use != null) {
                chooseSession();
            }
        });
    }

    private void execute(Runnable task) {
        try {
            channel.eventLoop().execute(() -> {
                if (!isClosed) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException clientClosed) {
            closed.complete(null);
        }
    }

    private void chooseSession() {
        SharedSessions.Use previous = use;
        Duration ttl = sessions.shortestTtlWithout(NO_KEY)
                .filter(shortest -> shortest.compareTo(MAX_TTL) <= 0)
                .orElse(previous == null ? OWN_TTL : previous.session().ttl());
        if (previous != null && previous.session().ttl().equals(ttl)) {
            return;
        }
        SharedSessions.Use next = sessions.use(ttl, NO_KEY);
        use = next;
        leaseSubscription.close();
        leaseSubscription = next.session().addListener(new SessionListener() {
            @Override
            public void onLeaseGranted(KeepAliveLease granted) {
                execute(() -> {
                    if (use == next) {
                        lease = granted.id();
                        send();
                    }
                });
            }

            @Override
            public void onLeaseLost(KeepAliveLease lost, LeaseLossReason reason) {
                execute(() -> lease = lease == lost.id() ? 0 : lease);
            }
        });
        if (previous != null) {
            replaceKeys(previous, next);
        }
    }

    /** The previous session stays until the next one has taken over, so that this process never seems to be gone. */
    private void replaceKeys(SharedSessions.Use previous, SharedSessions.Use next) {
        List<PersistentKey> previousKeys = List.copyOf(keys.values());
        keys.clear();
        acks.keySet().forEach(this::writeKey);
        Stream<CompletableFuture<?>> steps = Stream.concat(
                Stream.of(next.session().leaseAsync()), keys.values().stream().map(PersistentKey::whenPresent));
        whenDone(
                CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
                        .completeOnTimeout(null, TAKE_OVER_MILLIS, TimeUnit.MILLISECONDS),
                (done, failure) -> {
                    // A key completes its future under its monitor.
                    InternalClients.dispatcher(client).serialExecutor().execute(() -> end(previous, previousKeys));
                });
    }

    /** Keys have random names, so the session can be used again at once. */
    private static void end(SharedSessions.Use used, Collection<PersistentKey> ackKeys) {
        ackKeys.forEach(key -> detach(key.closeAsync()));
        used.end(CompletableFuture.completedFuture(null));
    }

    private void onChanged(String prefix) {
        writeKey(prefix);
        if (stream != null) {
            unsent.add(prefix);
        }
        send();
    }

    private void writeKey(String prefix) {
        ConsumerAck ack = writesKeys ? acks.get(prefix) : null;
        PersistentKey key = keys.get(prefix);
        if (ack == null) {
            Optional.ofNullable(keys.remove(prefix)).ifPresent(unused -> detach(unused.closeAsync()));
        } else if (key != null) {
            key.update(ack.encode());
        } else {
            keys.put(
                    prefix,
                    InternalSessions.startKey(
                            requireNonNull(use).session(),
                            Bytes.fromUtf8(prefix + UUID.randomUUID()),
                            Bytes.fromUtf8(ack.encode()),
                            false,
                            InternalRegistryKeys.fencePrefix(prefix)));
        }
    }

    private void setWritesKeys(boolean isOn) {
        if (writesKeys != isOn) {
            writesKeys = isOn;
            acks.keySet().forEach(this::writeKey);
        }
    }

    private void send() {
        if (stream == null && lease != 0 && !isPaused && channel.mayUseExtensions()) {
            unsent.addAll(acks.keySet());
            stream = new AckStream();
        }
        if (stream != null) {
            stream.sendUnsent();
        }
    }

    /** One stream, with at most one request in flight. */
    private final class AckStream implements StreamListener<AcknowledgeResponse> {
        private final RequestStream<AcknowledgeRequest> requests =
                channel.open(ConsumersGrpc.getAcknowledgeMethod(), this, LeaderRequirement.REQUIRED);

        private long sentLease;
        private boolean isAwaiting;

        void sendUnsent() {
            if (!isAwaiting && (!unsent.isEmpty() || sentLease != lease)) {
                AcknowledgeRequest.Builder request =
                        AcknowledgeRequest.newBuilder().setConsumer(id).setLease(lease);
                if (sentLease == 0) {
                    request.setProcess(process);
                }
                int bytes = 0;
                for (Iterator<String> next = unsent.iterator(); next.hasNext() && bytes < BATCH_BYTES; next.remove()) {
                    Position position = positionOf(next.next()).build();
                    request.addPositions(position);
                    bytes += position.getSerializedSize();
                }
                request.setMore(!unsent.isEmpty());
                sentLease = lease;
                isAwaiting = true;
                requests.send(request.build());
                requests.request(1);
            }
        }

        private Position.Builder positionOf(String prefix) {
            Position.Builder position = Position.newBuilder()
                    .setPrefix(InternalClients.namespace(client)
                            .addPrefix(Bytes.fromUtf8(prefix))
                            .toByteString());
            ConsumerAck ack = acks.get(prefix);
            return ack == null
                    ? position.setLeft(true)
                    : position.setRevision(ack.revision()).setPreserving(ack.preserving() > 0);
        }

        @Override
        public void onMessage(AcknowledgeResponse accepted) {
            execute(() -> {
                isAwaiting = false;
                backoff.reset();
                if (writesKeys) {
                    schedule(TAKE_OVER_MILLIS, () -> setWritesKeys(writesKeys && stream != this));
                }
                send();
            });
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            execute(() ->
                    reopenLater(failure.filter(ConsumerAckReporter::isRejection).isPresent()));
            if (isClosed) {
                closed.complete(null);
            }
        }
    }

    private static boolean isRejection(CallFailedException failure) {
        return switch (failure.code()) {
            case UNIMPLEMENTED, PERMISSION_DENIED, RESOURCE_EXHAUSTED -> true;
            case INVALID_ARGUMENT ->
                failure.error().filter(EtcdError::requiresNewToken).isEmpty();
            default -> false;
        };
    }

    private void reopenLater(boolean isRejected) {
        stream = null;
        unsent.clear();
        isPaused = true;
        setWritesKeys(writesKeys || isRejected);
        long millis =
                isRejected ? RETRY_AFTER_REJECTION_MILLIS : backoff.nextDelay().toMillis() + 1;
        schedule(millis + ThreadLocalRandom.current().nextLong(millis), () -> {
            isPaused = false;
            send();
        });
    }

    private void schedule(long millis, Runnable task) {
        detach(channel.eventLoop().schedule(() -> execute(task), millis, TimeUnit.MILLISECONDS));
    }

    /** Stops following all services. Waits briefly for the member's confirmation. */
    @Override
    public void close() {
        execute(() -> {
            isClosed = true;
            leaseSubscription.close();
            if (use != null) {
                end(use, keys.values());
            }
            if (stream == null) {
                closed.complete(null);
            } else {
                RequestStream<AcknowledgeRequest> requests = stream.requests;
                detach(closed.thenRun(requests::close));
                requests.halfClose();
            }
        });
        Futures.awaitCompletion(closed, CLOSE_TIMEOUT);
        closed.complete(null);
    }
}
