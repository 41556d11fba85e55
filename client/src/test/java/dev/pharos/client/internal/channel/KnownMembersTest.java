package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KnownMembersTest {
    private static Member member(String... urls) {
        return Member.newBuilder().setID(1).addAllClientURLs(List.of(urls)).build();
    }

    private static List<String> usable(String given, Member... members) {
        MemberListResponse list =
                MemberListResponse.newBuilder().addAllMembers(List.of(members)).build();
        return KnownMembers.of(list, List.of(Endpoint.parse(given))).endpoints().stream()
                .map(Endpoint::text)
                .toList();
    }

    @Test
    void only_valid_urls_of_a_single_voting_member_are_used() {
        Member learner = member("http://c:1").toBuilder().setIsLearner(true).build();
        Member proxy = member("http://d:1").toBuilder().clearID().build();
        assertThat(usable(
                        "http://shared:1",
                        member("http://a:1", "http://shared:1"),
                        member("nonsense", "http://shared:1"),
                        learner,
                        proxy,
                        member()))
                .containsExactly("http://a:1");
    }

    @Test
    void loopback_urls_are_used_only_by_local_clients() {
        for (String local : List.of("http://localhost:1", "http://127.0.0.1:1", "http://[::1]:1", "http://0.0.0.0:1")) {
            assertThat(usable("http://a:1", member(local))).isEmpty();
            assertThat(usable("http://127.0.0.1:2", member(local))).containsExactly(local);
        }
        assertThat(usable("localhost:1", member("http://127.0.0.1:1"))).containsExactly("localhost:1");
        assertThat(usable("localhost:1", member("http://127.0.0.1:1", "http://a:1")))
                .containsExactly("http://a:1");
    }

    @Test
    void a_damaged_file_is_ignored(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("members");
        KnownMembers members = new KnownMembers(-2, List.of(Endpoint.parse("https://[::1]:1")));
        members.save(file);
        assertThat(KnownMembers.load(file)).contains(members);
        for (String damaged : List.of("", "1\n", "x\na:1", "1\nhttps://a")) {
            assertThat(KnownMembers.load(Files.writeString(file, damaged))).isEmpty();
        }
    }
}
