package dev.pharos.server.chaos;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import io.grpc.StatusRuntimeException;
import java.util.SplittableRandom;

/** A client that repeatedly writes two keys in one transaction. No reader may see one without the other. */
final class PairClient implements Runnable {
    static final String PREFIX = "pair/";
    private static final int PAIRS = 5;

    private final int cycle;
    private final ConnectionSource source;
    private final WriteRecords records;
    private final RequestCounter counter;
    private final SplittableRandom random;

    PairClient(
            int cycle, ConnectionSource source, WriteRecords records, RequestCounter counter, SplittableRandom random) {
        this.cycle = cycle;
        this.source = source;
        this.records = records;
        this.counter = counter;
        this.random = random;
    }

    @Override
    public void run() {
        boolean isServed = true;
        for (int i = 0; isServed && !counter.isOver(); i++) {
            String keys = PREFIX + cycle + "/" + random.nextInt(PAIRS) + "/";
            try {
                write(keys + "a", keys + "b", "p" + i);
                counter.oneMore();
            } catch (StatusRuntimeException rejected) {
                counter.rejected(rejected);
                isServed = source.staysOpen(rejected);
            }
        }
    }

    private void write(String one, String other, String value) {
        records.sending(one, value);
        records.sending(other, value);
        TxnRequest request = TxnRequest.newBuilder()
                .addSuccess(put(one, value))
                .addSuccess(put(other, value))
                .build();
        long revision = source.connection().kv().txn(request).getHeader().getRevision();
        records.acknowledge(one, value, revision);
        records.acknowledge(other, value, revision);
    }

    private static RequestOp put(String key, String value) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value)))
                .build();
    }
}
