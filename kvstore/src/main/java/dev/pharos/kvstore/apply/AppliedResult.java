package dev.pharos.kvstore.apply;

import com.google.protobuf.Message;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.EmptyResponse;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The result of an applied command: a response with its header, or the error that rejected it. */
public final class AppliedResult {
    private static final CompletionStage<?> NO_WORK = CompletableFuture.completedFuture(null);

    static final AppliedResult EMPTY = of(EmptyResponse.getDefaultInstance());

    /** A message, or the event of a v2 request. */
    private final @Nullable Object response;

    private final @Nullable RuntimeException error;
    private final CompletionStage<?> backgroundWork;

    private AppliedResult(
            @Nullable Object response, @Nullable RuntimeException error, CompletionStage<?> backgroundWork) {
        this.response = response;
        this.error = error;
        this.backgroundWork = backgroundWork;
    }

    static AppliedResult of(Message response) {
        return new AppliedResult(response, null, NO_WORK);
    }

    /** The command is applied, and some callers also wait for work that continues in the background. */
    static AppliedResult of(Message response, CompletionStage<?> backgroundWork) {
        return new AppliedResult(response, null, backgroundWork);
    }

    static AppliedResult of(V2Event event) {
        return new AppliedResult(event, null, NO_WORK);
    }

    static AppliedResult rejected(V2Exception error) {
        return new AppliedResult(null, error, NO_WORK);
    }

    static AppliedResult rejected(EtcdError error) {
        return rejected(new RequestRejectedException(error));
    }

    static AppliedResult rejected(RequestRejectedException error) {
        return new AppliedResult(null, error, NO_WORK);
    }

    /**
     * Returns the response.
     *
     * @throws RequestRejectedException if the command was rejected
     * @throws V2Exception if a v2 request was rejected
     */
    public <T> T response(Class<T> type) {
        if (error != null) {
            throw error;
        }
        return type.cast(Objects.requireNonNull(response));
    }

    /** Returns the encoded size of the response, which is close to its size in memory. */
    int sizeBytes() {
        if (response instanceof Message message) {
            return message.getSerializedSize();
        }
        if (error instanceof V2Exception rejected) {
            return rejected.detail().length();
        }
        return response instanceof V2Event event ? event.sizeBytes() : 0;
    }

    /** Whether the command was rejected because its credentials were missing or outdated. */
    public boolean needsNewCredentials() {
        return error instanceof RequestRejectedException rejected
                && rejected.error().requiresNewToken();
    }

    public boolean isRejected() {
        return error != null;
    }

    /** Completes when background work of the command is done, for example the physical removal of compacted records. */
    public CompletionStage<?> backgroundWork() {
        return backgroundWork;
    }
}
