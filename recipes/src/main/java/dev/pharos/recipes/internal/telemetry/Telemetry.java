package dev.pharos.recipes.internal.telemetry;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.metrics.RecipeMeter;
import dev.pharos.formats.internal.MessageEnvelope;
import dev.pharos.wire.value.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reports the work of one recipe to the metrics and the tracer of its client. */
public record Telemetry(Client client, String name) {
    private static final Span UNTRACED = failure -> {};

    /** What is traced. */
    public enum Activity {
        /** From the attempt to acquire a lock until its release, which may be on another thread. */
        LOCK,
        /** Until an item or message is stored. The tracer adds headers. */
        SEND,
        /** A call of a handler or listener, on one thread. The tracer reads headers. */
        PROCESS
    }

    /** Connects the recipes to a tracing library. It is one of the client's attachments. */
    public interface Tracer {
        Span start(Activity activity, String name, Map<String, String> headers);
    }

    /** An activity in progress. */
    public interface Span {
        void end(@Nullable Throwable failure);
    }

    public boolean hasMetrics() {
        return client.rpc().channel().metrics() != ClientMetrics.NONE;
    }

    public void record(RecipeMeter meter, long value) {
        safely(() -> client.rpc().channel().metrics().record(meter, name, value));
    }

    public Span start(Activity activity, Map<String, String> headers) {
        try {
            Span span = InternalClients.attachments(client)
                    .find(Tracer.class)
                    .map(tracer -> tracer.start(activity, name, headers))
                    .orElse(UNTRACED);
            return failure -> safely(() -> span.end(failure));
        } catch (RuntimeException broken) {
            log(broken);
            return UNTRACED;
        }
    }

    /** A broken registry or tracer must not leave a lock without a holder. */
    private void safely(Runnable report) {
        try {
            report.run();
        } catch (RuntimeException broken) {
            log(broken);
        }
    }

    private void log(RuntimeException broken) {
        System.getLogger(Telemetry.class.getName())
                .log(System.Logger.Level.WARNING, "cannot report the metrics or traces of " + name, broken);
    }

    /** Stores a value together with the trace context of this thread. */
    public <T> CompletableFuture<T> send(Bytes value, Function<Bytes, CompletableFuture<T>> store) {
        Map<String, String> headers = new TreeMap<>();
        Span span = start(Activity.SEND, headers);
        CompletableFuture<T> stored = store.apply(new MessageEnvelope(headers, value).encode());
        whenDone(stored, (result, failure) -> span.end(failure));
        return stored;
    }

    /** The code of an application that processes an item or message. */
    public interface Handler {
        void run() throws Exception;
    }

    /** Runs a handler within the trace of the sender, and returns whatever it has thrown. */
    public Optional<Throwable> process(Map<String, String> headers, Handler handler) {
        Span span = start(Activity.PROCESS, headers);
        Throwable thrown = null;
        try {
            handler.run();
        } catch (Throwable failure) {
            thrown = failure;
        }
        // An interrupt that the handler has left behind must not fail the acknowledgement.
        boolean unused = Thread.interrupted();
        span.end(thrown);
        return Optional.ofNullable(thrown);
    }
}
