package dev.pharos.testservers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class EveryServerTest {
    private final TestServer server;

    EveryServerTest(TestServer server) {
        this.server = server;
    }

    private String ask(String path) throws IOException {
        try (var answer =
                URI.create("http://" + server.endpoint() + path).toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void the_server_responds() throws IOException {
        assertThat(ask("/version")).contains("etcdserver");
    }

    @Test
    void the_server_can_be_stopped_and_restarted_at_the_same_address() throws IOException, InterruptedException {
        server.stop();
        assertThatThrownBy(() -> ask("/health")).isInstanceOf(IOException.class);
        server.start();
        assertThat(ask("/health")).contains("true");
    }
}
