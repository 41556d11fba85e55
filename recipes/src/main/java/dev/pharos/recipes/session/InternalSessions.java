package dev.pharos.recipes.session;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Attachments;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.wire.Internal;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalSessions {
    private InternalSessions() {}

    public static PersistentKey startKey(
            Session session, Bytes key, Bytes value, boolean takesOver, String fencePrefix) {
        return PersistentKey.start(session, key, value, takesOver, fencePrefix);
    }

    public static void cancelTakeOver(PersistentKey key) {
        key.cancelTakeOver();
    }

    public static boolean mayHaveBeenWritten(PersistentKey key) {
        return key.mayHaveBeenWritten();
    }

    public static void onRejectionChange(PersistentKey key, Runnable listener) {
        key.onRejectionChange(listener);
    }

    public static Session openResuming(Client client, Duration ttl) {
        return Session.openResuming(client, ttl);
    }

    public static SessionLostException noLeaseException(Session session) {
        return session.noLeaseException();
    }

    public static boolean hasLease(Session session, long id) {
        return session.hasLease(id);
    }

    public static WriteFence newFence(Session session, String prefix) {
        return session.newFence(prefix);
    }

    public static Attachments attachments(Session session) {
        return session.attachments();
    }

    public static boolean isTransient(Session session, Throwable failure) {
        return session.isTransient(failure);
    }

    public static Throwable causeOf(Throwable failure) {
        return SessionLostException.causeOf(failure);
    }

    public static SessionLostException rethrown(SessionLostException lost) {
        return lost.rethrown();
    }

    public static SessionLostException withContext(SessionLostException lost, String context) {
        return lost.withContext(context);
    }
}
