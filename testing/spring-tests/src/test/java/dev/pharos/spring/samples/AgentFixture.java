package dev.pharos.spring.samples;

import static org.awaitility.Awaitility.await;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalMemberAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Gives each test a server, and an agent that serves Consul's and Eureka's APIs. */
abstract class AgentFixture extends ProcessFixture {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    final int consul = LocalMemberAddress.reservePort();
    final int eureka = LocalMemberAddress.reservePort();
    LocalCluster cluster;

    @BeforeEach
    void startAgent() throws Exception {
        cluster = LocalCluster.start(folder.resolve("data"));
        start(List.of(
                        "-cp",
                        System.getProperty("java.class.path"),
                        "dev.pharos.agent.AgentMain",
                        "--endpoints=" + cluster.clientUrl(),
                        "--consul-addr=" + consul,
                        "--eureka-addr=" + eureka,
                        "--data-dir=" + folder.resolve("agent"),
                        "--advertise-host=127.0.0.1",
                        "--listen-addr=off",
                        "--dns-addr=off",
                        "--http-addr=off"))
                .awaitOutput("; services: ");
        await().until(() -> get("http://127.0.0.1:" + eureka + "/eureka/apps").contains("<applications>"));
    }

    @AfterEach
    void stopServer() {
        cluster.close();
    }

    HttpResponse<String> send(int port, String method, String path, String body, String accept) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .headers("Accept", accept, "Content-Type", "application/json")
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
