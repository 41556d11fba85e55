package dev.pharos.client.internal.watch;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import io.grpc.Status;
import java.util.Optional;

/**
 * A notification for one watch: events, progress (a response without events), or the end of the watch, which is a
 * response with {@code canceled} or a failure.
 */
public record WatchNotification(
        StreamWatch watch, Optional<WatchResponse> response, Optional<CallFailedException> failure) {
    /** Precedes the error text in a cancel reason. */
    private static final String ERROR_TEXT_MARK = " desc = ";

    static WatchNotification of(StreamWatch watch, WatchResponse response) {
        return new WatchNotification(watch, Optional.of(response), Optional.empty());
    }

    static WatchNotification of(StreamWatch watch, CallFailedException failure) {
        return new WatchNotification(watch, Optional.empty(), Optional.of(failure));
    }

    /** Whether a server created the watch. The header contains its revision. */
    public boolean isCreation() {
        return response.filter(message -> message.getCreated() && !message.getCanceled())
                .isPresent();
    }

    /** Whether the watch has ended. */
    public boolean isEnd() {
        return failure.isPresent()
                || response.filter(WatchResponse::getCanceled).isPresent();
    }

    /** Whether there were no events up to the revision in the header. */
    public boolean isProgress() {
        return response.filter(message -> !message.getCreated()
                        && !message.getCanceled()
                        && message.getEventsCount() == 0
                        && message.getHeader().getRevision() != 0)
                .isPresent();
    }

    /** Whether the watch ended because its next events were compacted. */
    public boolean isCompacted() {
        return response.filter(message -> message.getCanceled()
                        && (message.getCompactRevision() != 0
                                || message.getCancelReason().equals(EtcdError.COMPACTED.message())))
                .isPresent();
    }

    /** Returns why the watch ended; only for the end. */
    public CallFailedException reason() {
        return failure.orElseGet(() -> CallFailedException.of(
                isCompacted() ? EtcdError.COMPACTED.toStatus() : cancelStatus(), Outcome.NOT_APPLIED));
    }

    /** The cancel reason contains the text of an error, usually in Go's format for a gRPC status. */
    private Status cancelStatus() {
        String reason = response.map(WatchResponse::getCancelReason).orElse("");
        int text = reason.indexOf(ERROR_TEXT_MARK);
        String message = text < 0 ? reason : reason.substring(text + ERROR_TEXT_MARK.length());
        return EtcdError.withMessage(message)
                .map(EtcdError::toStatus)
                .orElseGet(() -> (message.startsWith(ErrorExplanation.QUOTA_EXCEEDED)
                                ? Status.RESOURCE_EXHAUSTED
                                : Status.CANCELLED)
                        .withDescription(message));
    }

    /** Whether this is a progress notification for all watches of the stream. */
    public boolean isProgressOfAll() {
        return response.filter(sent -> sent.getWatchId() == ResumingWatchStream.ALL_WATCHES)
                        .isPresent()
                && !isEnd();
    }
}
