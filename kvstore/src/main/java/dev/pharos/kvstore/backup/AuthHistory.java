package dev.pharos.kvstore.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.auth.AuthState;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of the users and roles, with the revisions after which they happened. The store keeps only the
 * newest state, but a backup that is restored to a revision should have the users of that revision. Thread-safe.
 */
public final class AuthHistory {
    private static final int MAX_CHANGES = 32;
    private static final long MERGE_MILLIS = 1000;

    /**
     * A new auth state, with the store's revision and the time at which it took effect.
     *
     * @param follows the version that this change replaced; {@link Long#MAX_VALUE} if that is unknown, as after a
     *     restart
     */
    record Change(AuthState state, long revision, long millis, long follows) {}

    @GuardedBy("this")
    private final Deque<Change> changes = new ArrayDeque<>();

    /** This field and the next are owned by the apply thread. */
    private long newestVersion = Long.MAX_VALUE;

    private long newestRevision;

    /** To be called on the apply thread after each command. */
    public void onApplied(AuthState state, long revision) {
        if (version(state) != newestVersion) {
            // No command changes both the auth version and the revision. If both differ, a snapshot was installed.
            long follows = revision == newestRevision ? newestVersion : Long.MAX_VALUE;
            add(new Change(state, revision, System.currentTimeMillis(), follows));
            newestVersion = version(state);
        }
        newestRevision = revision;
    }

    private synchronized void add(Change change) {
        Change last = changes.peekLast();
        if (last != null && last.revision() == change.revision() && change.millis() - last.millis() < MERGE_MILLIS) {
            changes.removeLast();
            changes.add(new Change(change.state(), change.revision(), change.millis(), last.follows()));
            return;
        }
        if (changes.size() == MAX_CHANGES) {
            changes.removeFirst();
        }
        changes.add(change);
    }

    /** Returns the first known change after one version, up to another. */
    synchronized Optional<Change> next(long after, long through) {
        return changes.stream()
                .filter(change -> version(change.state()) > after && version(change.state()) <= through)
                .findFirst();
    }

    static long version(AuthState state) {
        return version(state.revision(), state.isEnabled());
    }

    /** Returns the version of the users and roles from the rows of the bucket {@code auth}. */
    public static long version(Function<byte[], byte @Nullable []> settings) {
        byte[] revision = settings.apply("authRevision".getBytes(UTF_8));
        return version(
                revision == null ? 0 : ByteBuffer.wrap(revision).getLong(),
                Arrays.equals(settings.apply("authEnabled".getBytes(UTF_8)), new byte[] {1}));
    }

    /** Enabling authentication is the one change that does not increase the auth revision. */
    private static long version(long revision, boolean isEnabled) {
        return 2 * Math.max(AuthState.FIRST_REVISION, revision) + (isEnabled ? 1 : 0);
    }
}
