package dev.pharos.server.api.locks;

import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the current leader of an election, then every value that it proclaims and every later leader. All steps run
 * in one synchronization context, so the fields need no lock.
 *
 * <p>Nothing is kept for a slow observer: its watch is closed, and opened again at the first value that it has missed.
 */
final class LeaderObservation implements AutoCloseable {

    private final LocalKvClient client;
    private final LockQueueKeys keys;
    private final LeaderObserver observer;
    private final SynchronizationContext syncContext = new SynchronizationContext((thread, bug) -> fail(bug));

    /** The step that continues when the observer is ready; null while the observation isn't paused. */
    private @Nullable Runnable resumeStep;

    private LocalKvClient.@Nullable OpenWatch watch;
    /** Number of watches so far. Events from earlier watches are ignored. */
    private int watchNumber;

    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private boolean closed;

    LeaderObservation(LocalKvClient client, LockQueueKeys keys, LeaderObserver observer) {
        this.client = client;
        this.keys = keys;
        this.observer = observer;
    }

    /** Returns the first read, which continues even if the observation is closed. */
    CompletionStage<?> start() {
        return readLeader();
    }

    /** Continues when the observer is ready again. */
    void resume() {
        syncContext.execute(() -> {
            Runnable step = resumeStep;
            resumeStep = null;
            if (!closed && step != null) {
                step.run();
            }
        });
    }

    @Override
    public void close() {
        syncContext.execute(this::stop);
    }

    private CompletionStage<?> readLeader() {
        return client.range(keys.oldestKeyRequest())
                .whenComplete((response, failure) -> syncContext.execute(() -> {
                    if (failure != null) {
                        fail(failure);
                    } else if (!closed) {
                        onLeaderRead(response);
                    }
                }));
    }

    private void onLeaderRead(RangeResponse response) {
        header = response.getHeader();
        if (response.getKvsCount() == 0) {
            openWatch(keys.range(), header.getRevision() + 1, this::onFirstLeader);
        } else {
            KeyValue leader = response.getKvs(0);
            if (send(leader)) {
                watchLeader(LockQueueKeys.rangeOf(leader), header.getRevision() + 1);
            }
        }
    }

    /**
     * Finds the first put. A delete belongs to a key that was put and deleted in the meantime, which is reported from
     * its put on.
     */
    private void onFirstLeader(List<Event> events) {
        for (Event event : events) {
            if (event.getType() == Event.EventType.PUT) {
                closeWatch();
                if (send(event.getKv())) {
                    watchLeader(
                            LockQueueKeys.rangeOf(event.getKv()), event.getKv().getModRevision() + 1);
                }
                return;
            }
        }
    }

    private void watchLeader(KeyRange key, long fromRevision) {
        openWatch(key, fromRevision, this::onLeaderEvents);
    }

    private void onLeaderEvents(List<Event> events) {
        for (Event event : events) {
            if (event.getType() == Event.EventType.DELETE) {
                closeWatch();
                readLeader();
                return;
            }
            if (!send(event.getKv())) {
                return;
            }
        }
    }

    private void openWatch(KeyRange range, long fromRevision, Consumer<List<Event>> onEvents) {
        watch = client.watch(range, fromRevision, new LeaderWatcher(++watchNumber, onEvents));
    }

    private final class LeaderWatcher implements LocalKvClient.Watcher {
        private final int number;
        private final Consumer<List<Event>> onEvents;

        LeaderWatcher(int number, Consumer<List<Event>> onEvents) {
            this.number = number;
            this.onEvents = onEvents;
        }

        @Override
        public void onEvents(List<Event> events) {
            syncContext.execute(() -> {
                if (!closed && number == watchNumber) {
                    onEvents.accept(events);
                }
            });
        }

        @Override
        public void onCanceled(long compactRevision, String reason) {
            syncContext.execute(() -> {
                if (closed || number != watchNumber) {
                    return;
                }
                closeWatch();
                if (compactRevision > 0) {
                    readLeader();
                } else {
                    fail(Status.UNKNOWN.withDescription(reason).asRuntimeException());
                }
            });
        }
    }

    private void closeWatch() {
        watchNumber++;
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    /** Sends a value, or else pauses the observation and returns false. */
    private boolean send(KeyValue leader) {
        long revision = leader.getModRevision();
        if (!observer.isReady()) {
            KeyRange key = LockQueueKeys.rangeOf(leader);
            closeWatch();
            resumeStep = () -> watchLeader(key, revision);
            return false;
        }
        observer.onLeader(LeaderResponse.newBuilder()
                .setHeader(header.toBuilder().setRevision(Math.max(header.getRevision(), revision)))
                .setKv(leader)
                .build());
        return true;
    }

    private void fail(Throwable failure) {
        if (!closed) {
            stop();
            observer.onError(failure);
        }
    }

    private void stop() {
        closed = true;
        closeWatch();
    }

    /** Receives the leaders of an election. Called on any thread, one call at a time; must not block. */
    interface LeaderObserver {
        /** Returns false to pause the observation until {@link LeaderObservation#resume} is called. */
        boolean isReady();

        void onLeader(LeaderResponse leader);

        /** The last call, after a failure. An observation that is closed ends without it. */
        void onError(Throwable failure);
    }
}
