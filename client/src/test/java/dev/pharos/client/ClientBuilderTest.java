package dev.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ClientBuilderTest {
    private static void isRejected(ThrowingCallable wrong, String reason) {
        assertThatThrownBy(wrong).isInstanceOf(IllegalArgumentException.class).hasMessageContaining(reason);
    }

    @Test
    void one_string_may_list_several_endpoints() {
        try (Client client = Client.connect("a:1,http://b:2, c:3", "unix:///run/a,b")) {
            assertThat(client.endpoints())
                    .map(Object::toString)
                    .containsExactlyInAnyOrder("a:1", "http://b:2", "c:3", "unix:///run/a,b");
        }
        isRejected(() -> Client.connect("a:1,"), "extra comma");
    }

    @Test
    void invalid_options_are_rejected_when_they_are_set() {
        isRejected(() -> Client.builder().build(), "at least one endpoint is required");
        isRejected(() -> Client.connect("localhost"), "host:port");
        isRejected(() -> Client.builder().callTimeout(Duration.ofSeconds(-1)), "must be positive");
        isRejected(() -> Client.builder().connectTimeout(Duration.ZERO), "must be positive");
        isRejected(() -> Client.builder().failbackInterval(Duration.ZERO), "must be positive");

        isRejected(() -> Client.builder().keepAlive(Duration.ofSeconds(-1), Duration.ZERO), "must not be negative");
        isRejected(() -> Client.builder().maxRequestBytes(0), "must be positive");
    }

    @Test
    void tls_options_require_an_endpoint_with_tls() {
        ClientBuilder builder = Client.builder().tls(TlsOptions.defaults());
        isRejected(() -> builder.endpoints(List.of("http://a:1")).build(), "no endpoint uses TLS: [http://a:1]");
        builder.endpoints(List.of("b:1")).build().close();
    }

    @Test
    void a_password_in_an_endpoint_is_rejected_without_being_repeated() {
        assertThatThrownBy(() -> Client.connect("https://root:s3cret@a:1"))
                .hasMessageContaining("@a:1")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void credentials_are_not_sent_without_tls_if_tls_was_asked_for() {
        ClientBuilder builder = Client.builder().credentials(new Credentials.UserPassword("root", "s3cret"));
        try (Client client = builder.endpoints(List.of("https://a:1")).build()) {
            isRejected(() -> client.forEndpoint(Endpoint.parse("http://b:1")), "http://b:1 does not use TLS");
        }
        isRejected(
                () -> builder.tls(TlsOptions.defaults())
                        .endpoints(List.of("https://a:1", "http://b:1"))
                        .build(),
                "without TLS");
    }

    @Test
    void calls_on_a_closed_client_fail_at_once() {
        Client client = Client.connect(Requests.unusedEndpoint());
        client.close();
        client.close();
        assertThatThrownBy(() -> client.kv().put("a", ""))
                .isInstanceOf(CallFailedException.class)
                .hasMessageContaining("the client is closed");
        assertThat(client.kv().async().get("a")).failsWithin(Duration.ofSeconds(10));
    }

    @Test
    void blocking_calls_on_the_network_thread_are_rejected() {
        try (Client client = Client.builder()
                .endpoints(List.of(Requests.unusedEndpoint()))
                .callTimeout(Duration.ofMillis(100))
                .build()) {
            Thread caller = Thread.currentThread();
            CompletableFuture<Boolean> wrong;
            // If the call has failed before the handler is added, that runs on this thread.
            do {
                wrong = client.rpc()
                        .kv()
                        .range(Requests.range("a"), Duration.ofMillis(10))
                        .handle((answer, failure) -> Thread.currentThread().equals(caller)
                                || client.kv().put("a", "") == null);
            } while (wrong.exceptionally(rejected -> false).join());
            assertThat(wrong)
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(IllegalStateException.class)
                    .withMessageContaining("blocking calls are not allowed");
        }
    }
}
