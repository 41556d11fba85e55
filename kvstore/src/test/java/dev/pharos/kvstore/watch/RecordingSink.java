package dev.pharos.kvstore.watch;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.kvstore.watch.WatchMessage.ResponseOrigin;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A watch connection with room for a limited number of responses. Keeps the decoded responses. */
public final class RecordingSink implements WatchSink {
    static final ResponseOrigin SENDER = new ResponseOrigin(0xfedc_ba98_7654_3210L, 42, 7);

    private final List<WatchResponse> responses = new ArrayList<>();
    private long room;
    private int overruns;
    private int requestsDone;
    private EtcdError end;

    private RecordingSink(long room) {
        this.room = room;
    }

    public static RecordingSink open() {
        return new RecordingSink(Long.MAX_VALUE / 2);
    }

    public static RecordingSink full() {
        return new RecordingSink(0);
    }

    /** Makes room for more responses, and returns whether the connection was full. */
    public synchronized boolean makeRoom(long answers) {
        boolean wasFull = room <= 0;
        room = Math.max(room, 0) + answers;
        return wasFull;
    }

    public synchronized void fillUp() {
        room = 0;
    }

    @Override
    public synchronized boolean isReady() {
        return room > 0;
    }

    @Override
    public synchronized void send(WatchMessage message) {
        boolean continued =
                !responses.isEmpty() && responses.get(responses.size() - 1).getFragment();
        if (room <= 0 && !continued) {
            overruns++;
        }
        room--;
        byte[] encoded = message.toByteArray(SENDER);
        try {
            responses.add(WatchResponse.parseFrom(encoded));
        } catch (InvalidProtocolBufferException wrong) {
            throw new AssertionError(wrong);
        }
        notifyAll();
    }

    @Override
    public synchronized void requestDone() {
        requestsDone++;
    }

    @Override
    public synchronized void onEnd(EtcdError why) {
        end = why;
        notifyAll();
    }

    /** All responses so far. */
    public synchronized List<WatchResponse> responses() {
        return List.copyOf(responses);
    }

    /** The responses since the last call. */
    public synchronized List<WatchResponse> take() {
        List<WatchResponse> taken = List.copyOf(responses);
        responses.clear();
        return taken;
    }

    /** The number of responses that were sent to a full connection. The fragments of one response count once. */
    public synchronized int overruns() {
        return overruns;
    }

    public synchronized int requestsDone() {
        return requestsDone;
    }

    public synchronized Optional<EtcdError> end() {
        return Optional.ofNullable(end);
    }
}
