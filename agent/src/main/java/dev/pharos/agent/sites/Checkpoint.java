package dev.pharos.agent.sites;

import com.google.gson.Gson;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The state of the source that a copy equals. Besides the revision, it has enough to recognize that history again: a
 * cluster that was restored from a backup may have the same id, and reach the same revision with other changes.
 *
 * @param cluster the source's id
 * @param urls at which it was reached
 * @param revision 0 while the copy equals no revision
 * @param keysHash of all keys that the source's prefix had, copied or not
 * @param putRevision the last revision that put any of them
 * @param putHash of the pairs that it put
 */
record Checkpoint(long cluster, List<String> urls, long revision, long keysHash, long putRevision, long putHash) {
    private static final Gson GSON = new Gson();

    /** Whether a source has the history of a checkpoint. */
    enum History {
        SAME,
        OTHER,
        /** It was compacted, or the checkpoint is incomplete. */
        UNKNOWN
    }

    static Checkpoint incomplete(long cluster, List<String> urls) {
        return new Checkpoint(cluster, urls, 0, 0, 0, 0);
    }

    /** Empty if the value is malformed. */
    static Optional<Checkpoint> decode(Bytes value) {
        try {
            return Optional.of(GSON.fromJson(value.toUtf8(), Checkpoint.class)).filter(read -> !read.urls.isEmpty());
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    String encode() {
        return GSON.toJson(this);
    }

    Checkpoint incomplete() {
        return incomplete(cluster, urls);
    }

    Checkpoint at(long otherRevision) {
        return new Checkpoint(cluster, urls, otherRevision, keysHash, putRevision, putHash);
    }

    Checkpoint withUrls(List<String> others) {
        return new Checkpoint(cluster, others, revision, keysHash, putRevision, putHash);
    }

    /** Notes that a key was created, or that it was deleted. */
    Checkpoint toggleKey(Bytes key) {
        return new Checkpoint(cluster, urls, revision, keysHash ^ hash(key), putRevision, putHash);
    }

    /** Not a CRC, because the CRCs of similar keys cancel each other out. */
    private static long hash(Bytes bytes) {
        return UUID.nameUUIDFromBytes(bytes.toByteArray()).getLeastSignificantBits();
    }

    /** Notes a pair of the source. The order of the calls doesn't matter. */
    Checkpoint withPut(KeyValue pair) {
        if (pair.modRevision() < putRevision) {
            return this;
        }
        long others = pair.modRevision() == putRevision ? putHash : 0;
        return new Checkpoint(
                cluster,
                urls,
                revision,
                keysHash,
                pair.modRevision(),
                others + hash(pair.key().concat(pair.value())));
    }

    /** Returns whether the source still has this history, as far as its last put and its keys show. */
    History findIn(Kv source, String prefix) {
        if (revision == 0) {
            return History.UNKNOWN;
        }
        Get all = Get.prefix(prefix);
        try {
            try (Stream<KeyValue> keys = source.scan(all.atRevision(revision).keysOnly())) {
                if (keys.mapToLong(pair -> hash(pair.key())).reduce(0, (sum, one) -> sum ^ one) != keysHash) {
                    return History.OTHER;
                }
            }
            Get later = all.atRevision(revision)
                    .modifiedBetween(putRevision + 1, 0)
                    .keysOnly()
                    .limit(1);
            if (source.get(later).first().isPresent()) {
                return History.OTHER;
            }
            Checkpoint found = incomplete();
            if (putRevision > 0) {
                for (KeyValue pair : source.get(all.atRevision(putRevision).modifiedBetween(putRevision, 0))
                        .keyValues()) {
                    found = found.withPut(pair);
                }
            }
            return found.putHash == putHash ? History.SAME : History.OTHER;
        } catch (CallFailedException failure) {
            if (failure.is(EtcdError.COMPACTED)) {
                return History.UNKNOWN;
            }
            if (failure.is(EtcdError.FUTURE_REVISION)) {
                return History.OTHER;
            }
            throw failure;
        }
    }
}
