package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.RealEtcd;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestApplications;
import dev.pharos.wire.internal.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients with default settings follow real servers. */
@Timeout(120)
@SuppressWarnings("try") // The other clusters only need to run.
final class MemberTrackerTest {
    private static final String FAST_LOGINS = "--bcrypt-cost=4";

    @TempDir
    private Path directory;

    private ClientBuilder builder(String... endpoints) {
        return Client.builder()
                .endpoints(List.of(endpoints))
                .callTimeout(Await.TIMEOUT)
                .cacheDirectory(Optional.of(directory.resolve("cache")));
    }

    private void awaitSaved(String... urls) {
        Await.until("the members are saved", () -> saved().equals(Set.of(urls)));
    }

    private Set<String> saved() {
        return Stream.ofNullable(
                        directory.resolve("cache").toFile().listFiles((parent, name) -> name.startsWith("members-")))
                .flatMap(Stream::of)
                .flatMap(file -> KnownMembers.load(file.toPath()).stream())
                .flatMap(known -> known.endpoints().stream())
                .map(Endpoint::text)
                .collect(Collectors.toSet());
    }

    private void remember(String configured, String... members) throws IOException {
        new KnownMembers(1, Stream.of(members).map(Endpoint::parse).toList())
                .save(KnownMembers.fileIn(
                        directory.resolve("cache"), List.of(Endpoint.parse(configured)), Optional.empty()));
    }

    private LocalCluster startTwo() throws InterruptedException {
        return LocalCluster.start(directory.resolve("own"), 2);
    }

    private LocalCluster startOtherAt(String url, String name) throws InterruptedException {
        return LocalCluster.start(
                directory.resolve(name), "--listen-client-urls=" + url, "--advertise-client-urls=" + url);
    }

    private static String move(LocalServer member) throws InterruptedException {
        String url = EtcdProcess.freeUrl();
        member.stop();
        member.start("--listen-client-urls=" + url, "--advertise-client-urls=" + url);
        return url;
    }

    private static void assertRefuses(Client client, String reason) {
        Await.until(reason, () -> {
            Throwable failure = catchThrowable(
                    () -> client.kv().withTimeout(Duration.ofMillis(200)).put("astray", "1"));
            assertThat(failure).isInstanceOf(CallFailedException.class);
            return failure.toString().contains(reason);
        });
    }

    @Test
    void an_idle_client_follows_and_remembers_the_members_but_not_a_cluster_at_a_reused_address() throws Exception {
        try (LocalCluster cluster = startTwo();
                Client client = builder(cluster.clientUrl()).build()) {
            client.kv().put("kept", "1");
            awaitSaved(cluster.clientUrl(), cluster.member(1).clientUrl());
            String second = move(cluster.member(1));
            awaitSaved(cluster.clientUrl(), second);
            awaitSaved(move(cluster.member(0)), second);
            assertThat(client.kv().get("kept")).isPresent();

            try (LocalCluster unused = startOtherAt(cluster.clientUrl(), "other");
                    Client restarted = builder(cluster.clientUrl()).build()) {
                assertThat(restarted.kv().get("kept")).isPresent();
                cluster.members().forEach(LocalServer::stop);
                assertRefuses(client, "its member has left");
                assertRefuses(restarted, "its member has left");
                try (LocalCluster unusedToo = startOtherAt(second, "third")) {
                    assertRefuses(client, "this address is not configured");
                }
            }
        }
    }

    @Test
    void another_cluster_at_a_configured_address_is_used_only_when_the_known_one_is_gone() throws Exception {
        try (LocalCluster cluster = startTwo();
                Client client = builder(cluster.clientUrl())
                        .connectTimeout(Await.TIMEOUT)
                        .build()) {
            client.kv().put("kept", "1");
            awaitSaved(cluster.clientUrl(), cluster.member(1).clientUrl());
            cluster.member(0).stop();
            try (LocalCluster unused = startOtherAt(cluster.clientUrl(), "other")) {
                assertRefuses(client, "that cluster is still running");
                cluster.member(1).stop();
                assertThat(client.kv().get("kept")).isEmpty();
                awaitSaved();
            }
        }
    }

    @Test
    void with_a_credentials_file_another_cluster_must_accept_the_login() throws Exception {
        try (LocalCluster other = LocalCluster.start(directory.resolve("other"), FAST_LOGINS)) {
            Path file = TestApplications.credentials(directory, TestApplications.ROOT, other.clientUrl());
            Files.writeString(file, "cluster=1234\n", StandardOpenOption.APPEND);
            try (Client client = builder().credentialsFile(file).build()) {
                assertRefuses(client, "instead of 1234");
                TestApplications.secure(other.endpoint()).close();
                assertThat(client.kv().get("astray")).isEmpty();
            }
        }
    }

    @Test
    void a_port_forward_is_not_bypassed_even_if_its_address_was_a_member() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("remote"));
                FaultInjectingProxy forward = FaultInjectingProxy.forServer(cluster.endpoint())) {
            remember(forward.endpoint(), forward.endpoint(), EtcdProcess.freeUrl());
            try (Client client = builder(forward.endpoint()).build()) {
                client.kv().put("a", "1");
                awaitSaved();
                assertThat(client.endpoints()).extracting(Endpoint::text).containsExactly(forward.endpoint());
            }
        }
    }

    @Test
    void a_port_forward_is_bypassed_on_request() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("remote"));
                FaultInjectingProxy forward = FaultInjectingProxy.forServer(cluster.endpoint());
                Client client = builder(forward.endpoint()).build()) {
            client.rpc().channel().bypassProxies();
            client.kv().put("a", "1");
            awaitSaved(cluster.clientUrl());
        }
    }

    @Test
    void a_new_client_chooses_the_cluster_of_most_endpoints() throws Exception {
        try (LocalCluster cluster = startTwo();
                LocalCluster other = LocalCluster.start(directory.resolve("other"));
                Client writer = builder(cluster.clientUrl()).build()) {
            writer.kv().put("kept", "1");
            // Each client ranks the endpoints at random.
            for (int attempt = 0; attempt < 20; attempt++) {
                try (Client client = builder(
                                cluster.clientUrl(), cluster.member(1).clientUrl(), other.clientUrl())
                        .cacheDirectory(Optional.empty())
                        .connectTimeout(Await.TIMEOUT)
                        .build()) {
                    assertThat(client.kv().get("kept")).isPresent();
                }
            }
            try (Client undecided = builder(cluster.clientUrl(), other.clientUrl(), EtcdProcess.freeUrl())
                    .connectTimeout(Await.TIMEOUT)
                    .build()) {
                assertRefuses(undecided, "but other endpoints do not");
            }
        }
    }

    @Test
    void a_client_with_tls_ignores_members_without_it() throws IOException {
        remember("https://a:1", "http://b:1", "https://c:1");
        try (Client client = builder("https://a:1").build()) {
            assertThat(client.endpoints()).extracting(Endpoint::text).containsExactly("https://c:1", "https://a:1");
        }
    }

    @Test
    @Tag("long")
    void a_client_follows_the_members_of_etcd() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(directory, 3);
                Client client = builder(etcd.endpoints().get(0)).build()) {
            client.kv().put("kept", "1");
            Await.until(() -> client.endpoints().size() > 1);
            etcd.signal(0, "KILL");
            assertThat(client.kv().get("kept")).isPresent();
        }
    }

    @Test
    void a_running_client_moves_with_its_credentials_file() throws Exception {
        try (LocalCluster first = startTwo();
                LocalCluster second = LocalCluster.start(directory.resolve("second"))) {
            Path file = Files.writeString(directory.resolve("credentials"), "endpoints=" + first.clientUrl());
            try (Client client = builder().credentialsFile(file).build()) {
                client.kv().put("first", "1");
                awaitSaved(first.clientUrl(), first.member(1).clientUrl());
                DurableFiles.replace(file, "endpoints=" + second.clientUrl());
                Await.until(() -> client.kv().get("first").isEmpty());
            }
        }
    }
}
