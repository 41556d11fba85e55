package dev.pharos.wire.internal;

import dev.pharos.wire.error.EtcdError;
import java.util.Arrays;
import java.util.Optional;

/**
 * The reasons why a server rejects the creation of a watch. The stream stays open: the response is marked as created
 * and canceled, and contains this text. When a compaction cancels a watch later, the response has no text but a compact
 * revision.
 */
public enum WatchCancelReason {
    PERMISSION_DENIED(GoStatusText.of(EtcdError.PERMISSION_DENIED.toStatus())),
    INVALID_AUTH_TOKEN(GoStatusText.of(EtcdError.INVALID_AUTH_TOKEN.toStatus())),
    AUTH_OLD_REVISION(GoStatusText.of(EtcdError.AUTH_OLD_REVISION.toStatus())),
    USER_EMPTY(GoStatusText.of(EtcdError.USER_EMPTY.toStatus())),
    EMPTY_RANGE("mvcc: watcher range is empty"),
    DUPLICATE_WATCH_ID("mvcc: duplicate watch ID provided on the WatchStream"),
    NEGATIVE_START_REVISION(EtcdError.COMPACTED.message());

    private final String text;

    WatchCancelReason(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    public static Optional<WatchCancelReason> withText(String text) {
        return Arrays.stream(values())
                .filter(reason -> reason.text.equals(text))
                .findFirst();
    }
}
