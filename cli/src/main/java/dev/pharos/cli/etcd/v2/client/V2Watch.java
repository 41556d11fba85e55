package dev.pharos.cli.etcd.v2.client;

import dev.pharos.cli.etcd.v2.client.V2Connection.Response;
import dev.pharos.cli.etcd.v2.client.V2Response.V2KeysResult;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Follows the changes of a key or a directory by long polling. If a connection ends, the watch continues at the same
 * index, if necessary on another endpoint. Not thread-safe.
 */
public final class V2Watch {
    /** What a watch reports. */
    public enum Scope {
        KEY,
        /** The key and everything below it. */
        SUBTREE
    }

    private final V2Client client;
    private final String key;
    private final Scope scope;

    /** The first index that is of interest; 0 until a server has reported the current index. */
    private long nextIndex;

    /**
     * Creates a watch, which sends nothing yet.
     *
     * @param fromIndex the first index to report; 0 for the changes after the first call of {@link #next}
     */
    public V2Watch(V2Client client, String key, Scope scope, long fromIndex) {
        this.client = client;
        this.key = key;
        this.scope = scope;
        this.nextIndex = fromIndex;
    }

    /**
     * Waits for the next change, without a time limit.
     *
     * @throws V2CallException if no endpoint is left, or the history no longer has the next index
     */
    public V2KeysResult next() throws InterruptedException {
        ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(10), Duration.ofSeconds(1));
        Optional<V2KeysResult> event = poll();
        while (event.isEmpty()) {
            TimeUnit.NANOSECONDS.sleep(backoff.nextDelay().toNanos());
            event = poll();
        }
        nextIndex = event.get().node().modifiedIndex() + 1;
        return event.get();
    }

    /** Empty if the connection ends without an event. */
    private Optional<V2KeysResult> poll() throws InterruptedException {
        V2Request request = V2Request.forKey("GET", key)
                .query("wait", "true")
                .query("waitIndex", Long.toUnsignedString(nextIndex))
                .query("recursive", Boolean.toString(scope == Scope.SUBTREE));
        Response opened = client.open(request);
        long startIndex = V2Client.storeIndex(opened);
        if (nextIndex == 0 && startIndex > 0) {
            nextIndex = startIndex + 1;
        }
        V2Response response;
        try {
            response = client.read(request, opened);
        } catch (V2CallException broken) {
            // The next request finds out whether the member is gone.
            return Optional.empty();
        }
        return response.isSuccess() && response.body().isBlank() ? Optional.empty() : Optional.of(response.event());
    }
}
