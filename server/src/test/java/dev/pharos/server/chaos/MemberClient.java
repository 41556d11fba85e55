package dev.pharos.server.chaos;

import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import io.grpc.StatusRuntimeException;
import java.util.SplittableRandom;

/** A client that sometimes changes the member's peer URL. This is a membership change that keeps the only voter. */
final class MemberClient implements Runnable {
    private final ConnectionSource source;
    private final PeerUrlRecords records;
    private final RequestCounter counter;
    private final SplittableRandom random;

    MemberClient(ConnectionSource source, PeerUrlRecords records, RequestCounter counter, SplittableRandom random) {
        this.source = source;
        this.records = records;
        this.counter = counter;
        this.random = random;
    }

    @Override
    public void run() {
        try {
            long id = source.connection()
                    .cluster()
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembers(0)
                    .getID();
            while (counter.await(counter.done() + 20 + random.nextInt(200))) {
                move(id);
            }
        } catch (StatusRuntimeException gone) {
            counter.rejected(gone);
        }
    }

    private void move(long id) {
        String url = records.next();
        var unused = source.connection()
                .cluster()
                .memberUpdate(MemberUpdateRequest.newBuilder()
                        .setID(id)
                        .addPeerURLs(url)
                        .build());
        records.confirm(url);
    }
}
