package dev.pharos.server.api.grpc;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.wire.internal.QueueFolders;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.ClaimRequest;
import dev.pharos.wire.registry.SiteKeys;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Refuses writes to the keys that a link has copied from another site, and names their home. The link's own
 * transactions are known by their condition on its election. This protects from mistakes; permissions protect from
 * intent. Keys below {@code sites/NAME/} are ordinary ones unless a link of that name exists.
 */
final class CopyGuard {
    private static final ByteString COPIES = ByteString.copyFromUtf8(SiteKeys.COPIES);
    private static final KeyRange ALL_COPIES = rangeOf(SiteKeys.COPIES);

    /** These bound the work for one request. */
    private static final int MAX_WRITES = 128;

    private static final int MAX_SITES = 64;

    private CopyGuard() {}

    /** Returns the refusal of a request that writes to a copy. */
    static Optional<Status> check(Object request, MemberContext member) {
        List<KeyRange> writes = new ArrayList<>();
        collectWrites(request, writes);
        if (writes.isEmpty()) {
            return Optional.empty();
        }
        return linkedSites(member).stream()
                .filter(site -> !isOfLink(request, site) && changesCopy(writes, site))
                .findFirst()
                .map(site -> Status.PERMISSION_DENIED.withDescription("the keys below " + site.copyPrefix()
                        + " are read-only copies; change them in their home, the site " + site.site()
                        + ", where they don't have this prefix"));
    }

    /** Collects the writes that touch the prefix of the copies. */
    private static void collectWrites(Object request, List<KeyRange> writes) {
        if (writes.size() == MAX_WRITES) {
            return;
        }
        if (request instanceof PutRequest put && put.getKey().startsWith(COPIES)) {
            writes.add(KeyRange.from(put.getKey(), ByteString.EMPTY));
        } else if (request instanceof DeleteRangeRequest delete
                && !delete.getKey().isEmpty()) {
            Optional.of(KeyRange.from(delete.getKey(), delete.getRangeEnd()))
                    .filter(ALL_COPIES::intersects)
                    .ifPresent(writes::add);
        } else if (request instanceof ClaimRequest claim && claim.getName().startsWith(COPIES)) {
            writes.add(
                    KeyRange.prefix(Bytes.fromByteString(claim.getName()).concat(Bytes.fromUtf8(QueueFolders.CLAIMS))));
        } else if (request instanceof TxnRequest txn) {
            for (RequestOp operation : Iterables.concat(txn.getSuccessList(), txn.getFailureList())) {
                Object inner = switch (operation.getRequestCase()) {
                    case REQUEST_PUT -> operation.getRequestPut();
                    case REQUEST_TXN -> operation.getRequestTxn();
                    default -> operation.getRequestDeleteRange();
                };
                collectWrites(inner, writes);
            }
        }
    }

    private static boolean isOfLink(Object request, SiteKeys site) {
        return request instanceof TxnRequest txn
                && txn.getCompareCount() > 0
                && txn.getCompare(0).getKey().startsWith(ByteString.copyFromUtf8(site.electionPrefix()));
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
