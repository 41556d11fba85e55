package dev.pharos.server.api.discovery;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Writes a {@link Presence} into the instance records of leases, in one bounded transaction after another. */
final class InstanceMarker {
    /** A registry can have any prefix, so its records are recognized by the rest of the key and by their value. */
    private static final Pattern INSTANCE_KEY = Pattern.compile("/instances/[^/]++$");

    private static final int MAX_RECORDS = 64;
    private static final int MAX_BYTES = 128 * 1024;
    /** Clients register at most 1,000 instances with one lease. */
    private static final int MAX_RECORDS_PER_LEASE = 1000;

    private final KvOperations kv;
    private final FairExecutor readers;
    private final int maxRecords;

    private record Mark(Bytes key, long lease, Presence presence) {}

    InstanceMarker(KvOperations kv, FairExecutor readers, int maxTxnOperations) {
        this.kv = kv;
        this.readers = readers;
        // The nested transactions count too.
        this.maxRecords = Math.max(1, Math.min(MAX_RECORDS, maxTxnOperations - 1));
    }

    CompletableFuture<Void> mark(Principal principal, Map<Long, Presence> leases) {
        return write(
                principal,
                Iterators.concat(Iterators.transform(
                        leases.entrySet().iterator(), lease -> marksOf(lease.getKey(), lease.getValue()))));
    }

    /** Reads the first instance of a lease, if it has a port. */
    CompletableFuture<Optional<ServiceInstance>> firstInstanceOf(Tenant tenant, long lease) {
        return CompletableFuture.supplyAsync(
                () -> Streams.stream(marksOf(lease, Presence.SUSPECT))
                        .limit(1)
                        .flatMap(mark -> kv.view().range(RangeQuery.of(KeyRange.single(mark.key()))).kvs().stream())
                        .map(stored -> decode(stored.value()))
                        .filter(instance -> !instance.ports().isEmpty())
                        .findFirst(),
                readers.of(tenant));
    }

    /** The names of an instance are not part of its value. */
    private static ServiceInstance decode(Bytes value) {
        return DiscoveryJsonCodec.decodeInstance("-", "-", value);
    }

    private Iterator<Mark> marksOf(long lease, Presence presence) {
        return kv.member().applied().leases().keysOf(lease).stream()
                .filter(key -> INSTANCE_KEY.matcher(key.toUtf8()).find())
                .limit(MAX_RECORDS_PER_LEASE)
                .map(key -> new Mark(key, lease, presence))
                .iterator();
    }

    private CompletableFuture<Void> write(Principal principal, Iterator<Mark> marks) {
        return CompletableFuture.supplyAsync(
                        () -> marks.hasNext() ? Optional.of(nextTxn(marks)) : Optional.<TxnRequest>empty(),
                        readers.of(principal.tenant()))
                .thenCompose(next -> {
                    if (next.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    return next.get().getSuccessCount() == 0
                            ? write(principal, marks)
                            : kv.txn(principal, next.get()).thenCompose(written -> write(principal, marks));
                });
    }

    private TxnRequest nextTxn(Iterator<Mark> marks) {
        ReadView view = kv.view();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        long bytes = 0;
        for (int read = 0; read < maxRecords && bytes < MAX_BYTES && marks.hasNext(); read++) {
            Mark mark = marks.next();
            for (EncodedKeyValue found :
                    view.range(RangeQuery.of(KeyRange.single(mark.key()))).kvs()) {
                KeyValue stored = found.toMessage();
                bytes += stored.getSerializedSize();
                if (stored.getLease() == mark.lease()) {
                    marked(stored, mark.presence()).ifPresent(value -> txn.addSuccess(replace(stored, value)));
                }
            }
        }
        return txn.build();
    }

    private static Optional<Bytes> marked(KeyValue stored, Presence presence) {
        try {
            ServiceInstance instance = decode(Bytes.fromByteString(stored.getValue()));
            return Presence.of(instance).compareTo(presence) < 0 && instance.status() != InstanceStatus.DRAINING
                    ? Optional.of(DiscoveryJsonCodec.encode(presence.applyTo(instance)))
                    : Optional.empty();
        } catch (MalformedValueException notAnInstance) {
            return Optional.empty();
        }
    }

    /** A record that has changed meanwhile belongs to a living process. */
    private static RequestOp.Builder replace(KeyValue stored, Bytes value) {
        return RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(stored.getKey())
                                .setTarget(Compare.CompareTarget.MOD)
                                .setModRevision(stored.getModRevision()))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestPut(PutRequest.newBuilder()
                                        .setKey(stored.getKey())
                                        .setValue(value.toByteString())
                                        .setIgnoreLease(true))));
    }
}
