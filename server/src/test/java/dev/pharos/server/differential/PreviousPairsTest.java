package dev.pharos.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.differential.Step.Call;
import dev.pharos.server.differential.Step.Rpc;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which events contain the previous pair after a compaction, in this server and in a real etcd. The random
 * comparison omits watches that start at the compact revision, because older releases of etcd lose deletes there.
 */
@Tag("long")
@Tag("etcd")
final class PreviousPairsTest {
    private static final int LIVE = 0;
    private static final int LATER = 1;
    private static final long WAIT_MILLIS = 15_000;
    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    @Test
    void a_pair_that_was_compacted_is_left_out(@TempDir(factory = MemoryFolder.class) Path folder)
            throws IOException, InterruptedException {
        EtcdProcess.requireInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(folder);
                LocalCluster cluster = LocalCluster.start(folder.resolve("pharos"));
                Server real = new Server(etcd.endpoint(), 2);
                Server ours = new Server(cluster.endpoint(), 2)) {
            Map<Long, List<String>> expected = history(real);
            assertThat(history(ours)).isEqualTo(expected);
            assertThat(expected.get(1L))
                    .as("the events at and behind revision 4")
                    .hasSize(5);
            assertThat(expected.get(1L).get(1)).doesNotContain("prev_kv");
            assertThat(expected.get(1L).get(2)).contains("prev_kv");
        }
    }

    /**
     * Returns the events of watches, some of which start after the compaction. Revisions 2 to 5 are puts, 6 is a
     * delete, and 4 is compacted.
     */
    private static Map<Long, List<String>> history(Server server) throws InterruptedException {
        create(server, LIVE, watch(1).setStartRevision(0));
        for (int i = 0; i < 4; i++) {
            call(server, Rpc.PUT, put("value " + i));
        }
        call(server, Rpc.DELETE, DeleteRangeRequest.newBuilder().setKey(KEY).build());
        awaitLines(server, LIVE, 1, 6);
        CompactionRequest compaction =
                CompactionRequest.newBuilder().setRevision(4).setPhysical(true).build();
        call(server, Rpc.COMPACT, compaction);

        create(server, LATER, watch(1).setStartRevision(4));
        create(server, LATER, watch(2).setStartRevision(4).setFragment(true));
        create(server, LATER, watch(3).setStartRevision(4).setPrevKv(false));
        create(server, LATER, watch(4).setStartRevision(5));
        for (long id = 1; id <= 4; id++) {
            awaitLines(server, LATER, id, id == 4 ? 3 : 4);
        }
        call(server, Rpc.PUT, put("again"));
        for (long id = 1; id <= 4; id++) {
            awaitLines(server, LATER, id, id == 4 ? 4 : 5);
        }
        return server.watch(LATER).lines();
    }

    private static PutRequest put(String value) {
        return PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static WatchCreateRequest.Builder watch(long id) {
        return WatchCreateRequest.newBuilder().setKey(KEY).setWatchId(id).setPrevKv(true);
    }

    private static void create(Server server, int stream, WatchCreateRequest.Builder request)
            throws InterruptedException {
        server.watch(stream)
                .send(WatchRequest.newBuilder().setCreateRequest(request).build());
        awaitLines(server, stream, request.getWatchId(), 1);
    }

    private static void awaitLines(Server server, int stream, long id, int count) throws InterruptedException {
        assertThat(server.watch(stream).await(log -> log.lineCount(id) >= count, WAIT_MILLIS))
                .as("watch %d on stream %d says %d lines", id, stream, count)
                .isTrue();
    }

    private static void call(Server server, Rpc rpc, Message request) {
        assertThat(server.start(new Call(rpc, request)).join()).isInstanceOf(Reply.Answer.class);
    }
}
