package dev.pharos.server.api.followers;

import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.ConsumerAck;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The programs of a tenant that follow one service through this member, and the key that speaks for them. Not
 * thread-safe.
 */
final class FollowerGroup {

    final ByteString prefix;

    /** How many followers are at each revision. */
    private final TreeMap<Long, Integer> revisions = new TreeMap<>();

    private int followers;

    private int holding;

    /** What the key says, or will say after the write in progress; null if there is no key. */
    @Nullable
    ConsumerAck written;

    FollowerGroup(ByteString prefix) {
        this.prefix = prefix;
    }

    /** Adds a follower, or with -1 removes it. */
    void count(long revision, boolean isHolding, int change) {
        revisions.merge(revision, change, (count, more) -> count + more == 0 ? null : count + more);
        followers += change;
        holding += isHolding ? change : 0;
    }

    /** Returns what the key should say; null if there should be none. */
    @Nullable
    ConsumerAck wanted() {
        return followers == 0 ? null : new ConsumerAck(revisions.firstKey(), followers, holding);
    }

    /** Whether an instance may depend on the next write. Numbers of followers are only for people. */
    boolean isUrgent() {
        ConsumerAck wanted = wanted();
        return wanted == null || written == null || wanted.revision() > written.revision();
    }
}
