package dev.pharos.server.chaos;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads from one member without asking the others. The results may be stale, but they must not be older than earlier
 * ones, and must match the state of the store at their revision. Runs on its own thread; call {@link #judge} after that
 * has ended.
 */
final class SerializableReader implements Runnable {
    private static final int MAX_READS = 20_000;

    private final ProxiedMember member;
    private final String prefix;
    private final RequestCounter counter;
    private final List<Read> reads = new ArrayList<>();

    SerializableReader(ProxiedMember member, String prefix, RequestCounter counter) {
        this.member = member;
        this.prefix = prefix;
        this.counter = counter;
    }

    /**
     * The result of a read.
     *
     * @param life the process id of the member, or 0 if the process was replaced during the read
     */
    private record Read(long life, long revision, List<KeyValue> pairs) {}

    @Override
    public void run() {
        while (reads.size() < MAX_READS && counter.await(counter.done() + 3)) {
            try {
                read();
            } catch (StatusRuntimeException rejected) {
                counter.rejected(rejected);
            }
        }
    }

    private void read() {
        KeyRange range = KeyRange.prefix(Bytes.fromUtf8(prefix));
        long life = member.pid();
        RangeResponse answer = member.connection()
                .kv()
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix))
                        .setRangeEnd(range.rangeEnd().toByteString())
                        .setSerializable(true)
                        .build());
        reads.add(new Read(life == member.pid() ? life : 0, answer.getHeader().getRevision(), answer.getKvsList()));
    }

    int reads() {
        return reads.size();
    }

    List<String> judge(ServerHistory history) {
        List<String> broken = new ArrayList<>();
        Read before = new Read(0, 0, List.of());
        for (Read read : reads) {
            if (read.revision() > history.revision()) {
                broken.add(member + " was read at " + read.revision() + ", and the store is at " + history.revision());
            } else if (!read.pairs().equals(history.stateAt(prefix, read.revision()))) {
                broken.add(member + " had at " + read.revision() + " " + read.pairs() + " and should have had "
                        + history.stateAt(prefix, read.revision()));
            }
            if (read.life() != 0 && read.life() == before.life() && read.revision() < before.revision()) {
                broken.add(member + " went back from " + before.revision() + " to " + read.revision());
            }
            before = read;
        }
        return broken;
    }
}
