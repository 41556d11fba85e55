package dev.pharos.client.watch;

import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.watch.ResumingWatchStream;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.client.watch.WatchOptions.Option;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Manages all watches of a client, which share one stream. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class WatchClient implements AutoCloseable {
    final ResumingWatchStream stream;
    final RangeSnapshotReader reader;
    final Namespace namespace;
    final CallbackDispatcher dispatcher;
    final BackgroundTasks background;
    private final ClientMetrics metrics;
    private final Set<WatchSession> sessions = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    public WatchClient(
            ClusterChannel channel,
            AsyncKv kv,
            Namespace namespace,
            CallbackDispatcher dispatcher,
            BackgroundTasks background) {
        this.background = background;
        this.stream = new ResumingWatchStream(channel, channel.mayUseExtensions());
        this.reader = new RangeSnapshotReader(kv, new KvRpc(channel), namespace);
        this.namespace = namespace;
        this.dispatcher = dispatcher;
        this.metrics = channel.metrics();
    }

    /**
     * Starts a watch without blocking.
     *
     * @throws CallFailedException if the client is closed
     */
    public Watcher open(WatchOptions options, WatchListener listener, WatchStartPolicy policy) {
        WatchSession session = new WatchSession(options, listener, this, policy);
        sessions.add(session);
        metrics.add(ClientMeter.WATCHERS, 1);
        if (isClosed) {
            session.close();
            throw CallFailedException.clientClosed(Outcome.NOT_APPLIED);
        }
        session.execute(session::start);
        return new Watcher(session, dispatcher);
    }

    /**
     * Creates the request for the servers. It always asks for puts and deletes, since both are needed to track the
     * existing keys.
     */
    WatchCreateRequest createRequest(WatchOptions options, long startRevision) {
        KeyRange keys = namespace.addPrefix(options.keys());
        return WatchCreateRequest.newBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString())
                .setStartRevision(startRevision)
                .setPrevKv(options.has(Option.PREVIOUS_VALUES))
                .setProgressNotify(true)
                .setFragment(true)
                .build();
    }

    void remove(WatchSession session) {
        if (sessions.remove(session)) {
            metrics.add(ClientMeter.WATCHERS, -1);
        }
    }

    /** Ends all watches; their listeners are notified. */
    @Override
    public void close() {
        isClosed = true;
        sessions.forEach(
                session -> session.execute(() -> session.end(CallFailedException.clientClosed(Outcome.NOT_APPLIED))));
        stream.close();
    }

    /** How long a watch tries to start. */
    public enum WatchStartPolicy {
        /** Fails after one call timeout. */
        ONE_CALL,
        /** Retries until it is closed. */
        ENDLESS
    }
}
