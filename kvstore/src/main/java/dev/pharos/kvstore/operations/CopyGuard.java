package dev.pharos.kvstore.operations;

import com.google.protobuf.ByteString;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.quota.RequestedChanges;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rejects writes to the keys that a link has copied from another site, and names the source site in the error. The
 * link's own transactions are recognized by a condition on its election, and by a user who may take part in that
 * election. Such a user could impersonate the link, so the guard prevents only mistakes; deliberate writes must be
 * prevented with permissions. Keys with the prefix {@code sites/NAME/} are ordinary keys unless a link of that name
 * exists.
 */
public final class CopyGuard {
    private static final KeyRange ALL_COPIES = rangeOf(SiteKeys.COPIES);

    /** Bounds the work for one request. */
    private static final int MAX_SITES = 64;

    private CopyGuard() {}

    /** Throws the status for the client if a command changes a copy. */
    static void check(
            MemberContext member, Caller caller, InternalRaftRequestOrBuilder command, RequestedChanges changes) {
        for (SiteKeys site : changedCopies(member, changes)) {
            TxnRequest txn = command.getTxn();
            boolean isAllowed = dependsOnElection(member, caller, txn, site)
                    && (requiresKey(txn.getCompare(0)) || removesLink(changes, site));
            if (!isAllowed) {
                throw readOnly(site).asRuntimeException();
            }
        }
    }

    /** Explains a denied request if it changes a copy. Naming the source site helps more than advice about grants. */
    public static Optional<Status> explain(MemberContext member, Rpc rpc, Object request) {
        return changedCopies(member, RequestedChanges.of(rpc, request)).stream()
                .findFirst()
                .map(CopyGuard::readOnly);
    }

    private static Status readOnly(SiteKeys site) {
        return Status.PERMISSION_DENIED.withDescription(
                "the keys with the prefix " + site.copyPrefix() + " are read-only copies; change the originals in site "
                        + site.site() + ", where they do not have this prefix");
    }

    private static List<SiteKeys> changedCopies(MemberContext member, RequestedChanges changes) {
        List<KeyRange> writes = new ArrayList<>(changes.deletions());
        for (PutRequest put : changes.puts()) {
            writes.add(KeyRange.from(put.getKey(), ByteString.EMPTY));
        }
        writes.removeIf(write -> !ALL_COPIES.intersects(write));
        return writes.isEmpty()
                ? List.of()
                : linkedSites(member).stream()
                        .filter(site -> changesCopy(writes, site))
                        .toList();
    }

    private static boolean dependsOnElection(MemberContext member, Caller caller, TxnRequest txn, SiteKeys site) {
        if (txn.getCompareCount() == 0 || txn.getFailureCount() > 0) {
            return false;
        }
        Bytes leaderKey = Bytes.fromByteString(txn.getCompare(0).getKey());
        AuthState auth = member.auth();
        return leaderKey.startsWith(Bytes.fromUtf8(site.electionPrefix()))
                && (!auth.isEnabled()
                        || auth.permissionsOf(caller.identify(auth).user())
                                .allows(Access.WRITE, KeyRange.single(leaderKey)));
    }

    private static boolean requiresKey(Compare condition) {
        return condition.getTarget() == Compare.CompareTarget.CREATE
                && condition.getResult() == Compare.CompareResult.EQUAL
                && condition.getCreateRevision() > 0;
    }

    /**
     * Whether the changes are only deletions and include the state of the link, as those of {@code pharos sites remove}
     * do.
     */
    private static boolean removesLink(RequestedChanges changes, SiteKeys site) {
        return changes.puts().isEmpty() && changes.deletions().stream().anyMatch(rangeOf(site.linkPrefix())::covers);
    }

    private static boolean changesCopy(List<KeyRange> writes, SiteKeys site) {
        KeyRange copy = rangeOf(site.copyPrefix());
        KeyRange ofLinks = rangeOf(site.privatePrefix());
        return writes.stream().anyMatch(write -> copy.intersects(write) && !ofLinks.covers(write));
    }

    /** Reads one key for each site. */
    private static List<SiteKeys> linkedSites(MemberContext member) {
        List<SiteKeys> sites = new ArrayList<>();
        KeyRange rest = rangeOf(SiteKeys.LINKS);
        for (int i = 0; i < MAX_SITES; i++) {
            RangeQuery first = RangeQuery.of(rest)
                    .withContent(RangeQuery.Content.KEYS_ONLY)
                    .withLimit(1);
            var found = member.store().view().range(first).kvs();
            if (found.isEmpty()) {
                break;
            }
            String name = found.get(0).key().toUtf8().split("/", 3)[1];
            if (SiteKeys.isName(name)) {
                sites.add(new SiteKeys(name));
            }
            rest = KeyRange.from(rangeOf(SiteKeys.LINKS + name + "/").rangeEnd(), rest.rangeEnd());
        }
        return sites;
    }

    private static KeyRange rangeOf(String prefix) {
        return KeyRange.prefix(Bytes.fromUtf8(prefix));
    }
}
