package dev.pharos.client.internal.channel;

import static dev.pharos.client.internal.channel.ScriptedMember.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.internal.channel.ClusterChannel.AdvertisedUrlFilter;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.proto.etcdserverpb.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class AdvertisedUrlFilterTest {
    private static List<String> usable(String given, Member... members) {
        AdvertisedUrlFilter urls = new AdvertisedUrlFilter(
                List.of(Endpoint.parse(given)), endpoint -> endpoint.text().startsWith("https"));
        return urls.filter(List.of(members)).stream().map(Endpoint::text).toList();
    }

    @Test
    void only_started_voting_members_with_valid_urls_are_used() {
        Member learner =
                member("c", "http://c:1").toBuilder().setIsLearner(true).build();
        Member unstarted = member("", "http://d:1");
        Member withoutUrls = Member.newBuilder().setName("e").build();
        assertThat(usable("http://a:1", member("a", "http://a:1"), learner, unstarted, withoutUrls))
                .containsExactly("http://a:1");
        assertThat(usable("http://a:1", member("a", "nonsense"), member("b", "http://b:1")))
                .containsExactly("http://b:1");
    }

    @Test
    void loopback_urls_are_used_only_by_local_clients() {
        for (String local : List.of("http://localhost:1", "http://127.0.0.1:1", "http://[::1]:1", "http://0.0.0.0:1")) {
            assertThat(usable("http://a:1", member("a", local))).isEmpty();
            assertThat(usable("http://127.0.0.1:2", member("a", local))).containsExactly(local);
        }
    }

    @Test
    void a_client_with_tls_ignores_urls_without_it() {
        assertThat(usable("https://a:1", member("a", "http://a:1"), member("b", "https://b:1")))
                .containsExactly("https://b:1");
    }

    @Test
    void a_client_learns_the_members_and_keeps_the_given_endpoint() {
        try (ScriptedMember given = ScriptedMember.start();
                ScriptedMember learned = ScriptedMember.start();
                Client client = Client.builder()
                        .endpoints(List.of(given.endpoint()))
                        .callTimeout(Requests.TIMEOUT)
                        .failbackInterval(Duration.ofMillis(20))
                        .autoSyncInterval(Duration.ofMillis(20))
                        .build()) {
            given.addMembers(member("a", "http://" + learned.endpoint()));
            learned.addMembers(member("a", "http://" + learned.endpoint()));
            while (learned.puts().isEmpty()) {
                client.kv().put("a", "");
            }
            assertThat(client.endpoints())
                    .extracting(Endpoint::address)
                    .containsExactly(learned.endpoint(), given.endpoint());
            learned.stop();
            client.kv().get("b");
            assertThat(given.gets()).contains("b");
        }
    }
}
