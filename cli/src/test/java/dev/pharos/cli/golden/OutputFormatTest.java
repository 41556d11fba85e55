package dev.pharos.cli.golden;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests output that a golden file can't contain: binary messages, and tables with variable widths. */
@Timeout(120)
final class OutputFormatTest {
    @TempDir
    private Path folder;

    private LocalCluster cluster;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(folder);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String run(String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--endpoints", cluster.endpoint()));
        all.addAll(List.of(words));
        ProgramResult result = EtcdctlProgram.inProcess().run(all, "");
        assertThat(result.err()).isEmpty();
        assertThat(result.status()).isZero();
        return result.out();
    }

    @Test
    void protobuf_output_is_the_encoded_message() throws IOException, InterruptedException {
        run("put", "a", "\u00ff");
        RangeResponse range = RangeResponse.parseFrom(ByteText.bytes(run("get", "a", "-w", "protobuf")));
        assertThat(range.getKvs(0).getValue()).isEqualTo(ByteText.byteString("\u00ff"));
        assertThat(members().getMembers(0).getName()).isEqualTo("default");
    }

    private MemberListResponse members() throws InvalidProtocolBufferException, IOException, InterruptedException {
        return MemberListResponse.parseFrom(ByteText.bytes(run("member", "list", "-w", "protobuf")));
    }

    @Test
    void all_lines_of_a_table_have_the_same_width() throws IOException, InterruptedException {
        for (String list : List.of("member list", "endpoint health", "endpoint status", "endpoint hashkv")) {
            String[] words = (list + " -w table").split(" ", -1);
            List<String> lines = ByteText.toUnicode(run(words)).lines().toList();
            assertThat(lines).hasSize(5);
            assertThat(lines).allSatisfy(line -> assertThat(line).hasSameSizeAs(lines.get(0)));
            assertThat(lines.get(3)).contains(list.startsWith("member") ? "default" : cluster.endpoint());
        }
    }

    @Test
    void invalid_endpoints_are_rejected() throws IOException, InterruptedException {
        ProgramResult none = EtcdctlProgram.inProcess().run(List.of("get", "a", "--endpoints="), "");
        assertThat(none.err()).isEqualTo("Error: etcdclient: no available endpoints\n");
        assertThat(none.status()).isEqualTo(2);
        ProgramResult odd = EtcdctlProgram.inProcess().run(List.of("get", "a", "--endpoints=a:1:2"), "");
        assertThat(odd.err()).isEqualTo("Error: invalid endpoint \"a:1:2\": expected host:port\n");
        assertThat(odd.status()).isEqualTo(128);
    }

    @Test
    void help_for_an_unknown_topic_lists_all_commands() throws IOException, InterruptedException {
        ProgramResult result = EtcdctlProgram.inProcess().run(List.of("help", "nothing"), "");
        assertThat(result.err()).isEqualTo("Unknown help topic [`nothing`]\n");
        assertThat(result.out()).contains("Available Commands:", "  endpoint health ");
        assertThat(result.status()).isZero();
        assertThat(EtcdctlProgram.inProcess()
                        .run(List.of("help", "endpoint"), "")
                        .out())
                .contains("      --cluster ");
    }

    @Test
    void a_streamed_range_is_printed_as_one_response() throws IOException, InterruptedException {
        for (int i = 0; i < 30; i++) {
            run("put", "key" + i, "x".repeat(100_000));
        }
        String streamed = run("get", "key", "--prefix", "--stream", "-w", "json");
        assertThat(streamed).isEqualTo(run("get", "key", "--prefix", "-w", "json"));
        assertThat(run("get", "key", "--prefix", "--stream", "--sort-by=CREATE", "--keys-only"))
                .startsWith("key0\n\nkey1\n\nkey2\n\nkey3\n")
                .isEqualTo(run("get", "key", "--prefix", "--sort-by=CREATE", "--keys-only"));
    }
}
