package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.formats.internal.Quota;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.value.Bytes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a member with the default heap must accept. */
@Timeout(120)
@Tag("long")
class DefaultLimitsTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int VALUES = 10;
    private static final int VALUE_BYTES = 1_000_000;
    private static final int READERS = 16;

    private static ProcessCluster cluster;
    private static ClusterProcessMember member;

    @BeforeAll
    static void start(@TempDir(factory = MemoryFolder.class) Path folder) {
        cluster = new ProcessCluster(folder);
        member = cluster.make(Program.PHAROS, plain -> plain.withJvm("-Xmx384m"));
        cluster.found(List.of(member));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static HttpRequest post(String method, String json) {
        return HttpRequest.newBuilder(URI.create(member.clientUrl() + "/v3/kv/" + method))
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
    }

    @Test
    void concurrent_json_reads_that_exceed_the_memory_wait_for_it() {
        for (int i = 0; i < VALUES; i++) {
            member.put("k" + i, "v".repeat(VALUE_BYTES));
        }
        HttpRequest all = post("range", "{'key':'aw==','range_end':'bA=='}");
        AtomicLong received = new AtomicLong();
        HttpResponse.BodyHandler<Void> counter =
                BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(bytes -> received.addAndGet(bytes.length)));

        List<CompletableFuture<HttpResponse<Void>>> reads = Stream.generate(() -> HTTP.sendAsync(all, counter))
                .limit(READERS)
                .toList();

        assertThat(reads)
                .allSatisfy(read -> assertThat(read.join().statusCode()).isEqualTo(200));
        assertThat(received).hasValueGreaterThan(4L * READERS * VALUES * VALUE_BYTES / 3);
    }

    @Test
    void a_deeply_nested_json_transaction_gets_its_response() throws Exception {
        String nested = "{'success':[{'request_txn':".repeat(100) + "{}" + "}]}".repeat(100);

        HttpResponse<String> response = HTTP.send(post("txn", nested), BodyHandlers.ofString());

        assertThat(response.body().split("response_txn", -1)).hasSize(101);
    }

    @Test
    void long_keys_with_leases_reach_the_default_quota_before_they_raise_an_alarm() {
        Quota quota = new Quota(
                new Quota.Subject(Quota.Kind.PREFIX, Bytes.fromUtf8("app/")),
                Quota.ofApplication("app").limits());
        member.put(quota.subject().key().toUtf8(), quota.toJson().toString());
        Random random = new Random(1);
        byte[] name = new byte[50_000];

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 3_000; i++) {
                        random.nextBytes(name);
                        PutRequest put = ClusterProcessMember.pair(
                                "app/" + HexFormat.of().formatHex(name), "");
                        member.connection()
                                .kv()
                                .put(put.toBuilder().setLease(grant()).build());
                    }
                })
                .hasMessageContaining("for bytes of key memory");

        assertThat(member.put("other", "v")).isPositive();
        assertThat(member.status().getErrorsList()).isEmpty();
    }

    private static long grant() {
        return member.connection()
                .lease()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
    }
}
