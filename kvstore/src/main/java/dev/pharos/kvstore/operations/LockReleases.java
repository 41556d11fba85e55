package dev.pharos.kvstore.operations;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.raft.model.Entry;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The releases of locks that this member has recently seen in its log, committed or not (ADR 43). Thread-safe.
 *
 * <p>A release is an ordinary transaction that deletes the holder's keys, with a mark that etcd ignores. It proves that
 * the holder has left its critical section permanently. That stays true if the entry is never committed, and it cannot
 * apply to a later contender, because it names the create revision. Forgetting a release is safe, too: the next holder
 * then waits for the commit.
 */
final class LockReleases {
    /** A release only matters until it is applied, so this is enough for 50,000 a second on a slow disk. */
    private static final int MAX_KEYS = 512;

    /** The keys by their create revision, the oldest release first. */
    @GuardedBy("this")
    private final SetMultimap<Long, Bytes> keysByRevision = LinkedHashMultimap.create();

    /**
     * Returns the command that deletes the keys if all of them have the create revision.
     *
     * @param isHolder whether the holder itself releases the keys. Only then is the command marked, and it deletes the
     *     remaining keys even if one of them disappears in the meantime
     */
    static InternalRaftRequest.Builder commandOf(ReleaseRequest release, boolean isHolder) {
        TxnRequest.Builder txn = deletionOf(release.getKeysList(), release.getCreateRevision());
        if (isHolder && release.getKeysCount() > 1) {
            release.getKeysList()
                    .forEach(key -> txn.addFailureBuilder()
                            .setRequestTxn(deletionOf(List.of(key), release.getCreateRevision())));
        }
        return InternalRaftRequest.newBuilder().setTxn(txn.build()).setIsLockRelease(isHolder);
    }

    private static TxnRequest.Builder deletionOf(List<ByteString> keys, long createRevision) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (ByteString key : keys) {
            txn.addCompareBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(createRevision);
            txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
        }
        return txn;
    }

    /** Remembers the entry if it is a release, and then returns the create revision of its keys. */
    OptionalLong add(Entry entry) {
        List<Compare> keys = releasedKeys(entry);
        if (keys.isEmpty()) {
            return OptionalLong.empty();
        }
        long revision = keys.get(0).getCreateRevision();
        remember(
                revision,
                keys.stream().map(key -> Bytes.fromByteString(key.getKey())).toList());
        return OptionalLong.of(revision);
    }

    private synchronized void remember(long createRevision, List<Bytes> keys) {
        keysByRevision.putAll(createRevision, keys);
        while (keysByRevision.size() > MAX_KEYS) {
            Map.Entry<Long, Bytes> oldest = keysByRevision.entries().iterator().next();
            keysByRevision.remove(oldest.getKey(), oldest.getValue());
        }
    }

    synchronized boolean contains(Bytes key, long createRevision) {
        return keysByRevision.containsEntry(createRevision, key);
    }

    /** A lock with a very long name is handed over after the commit. */
    private static List<Compare> releasedKeys(Entry entry) {
        return entry.changesMembership()
                ? List.of()
                : MarkedCommands.parse(entry.data(), InternalRaftRequest.IS_LOCK_RELEASE_FIELD_NUMBER)
                        .map(release -> release.getTxn().getCompareList())
                        .orElse(List.of());
    }
}
