package dev.pharos.server.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The events of services, as the members record and keep them. */
@Timeout(120)
final class ServiceEventsTest {
    private static final String KEY = "discovery/orders/instances/";

    @TempDir
    private Path folder;

    private static List<JsonObject> events(ConsoleClient client) {
        return Lists.reverse(client.page("services?service=orders").getAsJsonArray("events").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList());
    }

    private static List<String> causes(ConsoleClient client) {
        return events(client).stream()
                .map(event -> event.get("cause").getAsString())
                .toList();
    }

    private static long put(ConsoleClient client, String id, String fields, long lease) {
        return client.put(KEY + id, "{host:'10.0.0.1'" + fields + "}", lease);
    }

    @Test
    void each_change_of_state_is_one_event_and_survives_a_compaction_and_a_restart() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            ConsoleClient client = ConsoleClient.at(cluster.clientUrl());
            client.call("lease/grant", "{'ID':1,'TTL':600}");
            for (String fields :
                    List.of("", ",weight:5", ",status:failing", ",status:failing,weight:6", "", ",status:draining")) {
                put(client, "a", fields, 1);
            }
            put(client, "b", "", 1);
            put(client, "b", ",status:failing,metadata:{pharos-presence:crashed}", 1);
            client.call("lease/revoke", "{'ID':1}");
            client.call("kv/compaction", "{'revision':%d,'physical':true}", client.put("other", ""));
            List<String> expected =
                    List.of("registered", "failed", "recovered", "drained", "registered", "crashed", "left", "revoked");
            assertThat(causes(client)).isEqualTo(expected);
            List<JsonObject> before = events(client);

            cluster.member(0).stop();
            cluster.member(0).start();

            assertThat(events(client)).isEqualTo(before);
            assertThat(client.get("/metrics").body())
                    .contains("pharos_registry_reachable_instances{registry=\"discovery\",service=\"orders\"} 0");
        }
    }

    @Test
    void a_large_deployment_is_not_mistaken_for_removals() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            ConsoleClient client = ConsoleClient.at(cluster.clientUrl());
            client.call("lease/grant", "{'ID':1,'TTL':600}");
            IntStream.range(0, 120).forEach(id -> put(client, "a" + id, ",status:draining", 1));

            client.call("lease/revoke", "{'ID':1}");

            Await.until(() -> Collections.frequency(causes(client), "left") == 120);
        }
    }

    @Test
    @Tag("long")
    void the_expired_keys_of_a_proxy_do_not_erase_the_events_of_services() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            ConsoleClient client = ConsoleClient.at(cluster.clientUrl());
            put(client, "a", "", 0);
            for (int lease = 1; lease <= 200; lease++) {
                String prefix = "pharos.haproxy/discovery/edge/" + lease + "-";
                String put = "{'request_put':{'key':'%s','lease':" + lease + "}}";
                client.call("lease/grant", "{'ID':%d,'TTL':3}", lease);
                client.call(
                        "kv/txn",
                        IntStream.range(0, 128)
                                .mapToObj(id -> put.formatted(ConsoleClient.base64(prefix + id + "/status")))
                                .collect(Collectors.joining(",", "{'success':[", "]}")));
            }
            Await.until(() -> !client.call("lease/leases", "{}").has("leases"));
            client.put("barrier", "");

            assertThat(causes(client)).containsExactly("registered");
        }
    }

    @Test
    void a_mass_expiry_writes_nothing_but_its_deletions() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            ConsoleClient client = ConsoleClient.at(cluster.clientUrl());
            client.call("lease/grant", "{'ID':1,'TTL':3}");
            String put = "{'request_put':{'key':'%s','lease':1}}";
            String puts = IntStream.range(0, 100)
                    .mapToObj(id -> put.formatted(ConsoleClient.base64(KEY + id)))
                    .collect(Collectors.joining(","));
            client.call("kv/txn", "{'success':[" + puts + "]}");

            Await.until(() -> causes(client).equals(Collections.nCopies(100, "expired")));

            assertThat(client.put("other", "")).isEqualTo(4);
        }
    }

    @Test
    @Tag("long")
    void a_member_gets_the_events_that_it_has_missed_or_lost_with_their_real_times() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder, 3)) {
            LocalServer absent = cluster.followers().get(0);
            ConsoleClient leader = ConsoleClient.at(cluster.leader().clientUrl());
            put(leader, "before", "", 0);
            absent.stop();
            Files.deleteIfExists(DataDir.at(absent.dataDir(), Optional.empty()).serviceEvents());
            put(leader, "meanwhile", "", 0);
            Await.until(() -> events(leader).size() == 2);
            long restart = System.currentTimeMillis();

            absent.start();

            ConsoleClient returned = ConsoleClient.at(absent.clientUrl());
            Await.until(() -> events(returned).stream()
                            .filter(event -> event.get("time").getAsLong() <= restart)
                            .count()
                    == 2);
        }
    }
}
