package dev.pharos.server.diagnostics;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import java.util.Comparator;
import java.util.Locale;

/**
 * Something that happened to an instance of a service. All members derive the same events from the log, and differ only
 * in the time. Clients choose the strings, so they are truncated.
 *
 * @param registry the prefix of the registry, without the slash
 * @param id of the instance; empty if the event concerns the whole service
 * @param millis when a member applied the revision, since 1970
 * @param user who made the change; empty without authentication, and for an expiry
 */
public record ServiceEvent(
        String registry,
        String service,
        String id,
        Cause cause,
        long revision,
        long millis,
        String user,
        String detail) {
    /** Events that are equal in this order are the same event of one service. */
    static final Comparator<ServiceEvent> ORDER = Comparator.comparingLong(ServiceEvent::revision)
            .thenComparing(ServiceEvent::id)
            .thenComparing(ServiceEvent::cause);

    static final int MAX_NAME_CHARS = 128;
    private static final int MAX_DETAIL_CHARS = 200;
    private static final int OBJECT_BYTES = 320;

    /** What happened. */
    public enum Cause {
        REGISTERED,
        /** The instance reports that it is shutting down. */
        DRAINED,
        /** The instance reports a failed health check. */
        FAILED,
        /** The instance reports that it is in maintenance. */
        MAINTENANCE,
        /** A member has found that the process has ended. */
        CRASHED,
        /** The instance is available again after one of the four causes above. */
        RECOVERED,
        /** The instance deregistered after a drain. */
        LEFT,
        EXPIRED,
        REVOKED,
        /** The key was deleted without a drain. */
        REMOVED,
        /** An operator has set the status or the weight. */
        OVERRIDDEN,
        /** The override has ended. */
        RESET,
        /** An operator has declared that the service is not expected to return. */
        RETIRED;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns whether every deployment causes this event. */
        boolean isRoutine() {
            return this == REGISTERED || this == DRAINED || this == LEFT;
        }

        /** Returns whether the event is a change of an instance's own record. */
        boolean isOfRecord() {
            return this != OVERRIDDEN && this != RESET && this != RETIRED;
        }
    }

    public ServiceEvent {
        requireNonNull(registry);
        requireNonNull(service);
        requireNonNull(cause);
        id = idOf(id);
        user = Ascii.truncate(user, MAX_NAME_CHARS, "...");
        detail = Ascii.truncate(detail, MAX_DETAIL_CHARS, "...");
    }

    static String idOf(String id) {
        return Ascii.truncate(id, MAX_NAME_CHARS, "...");
    }

    long heapBytes() {
        return OBJECT_BYTES
                + 2L * (registry.length() + service.length() + id.length() + user.length() + detail.length());
    }
}
