package dev.pharos.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.EndpointFailures;
import dev.pharos.client.model.EndpointFailures.Cause;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ErrorHintTest {
    private final CallFailedException forbidden = CallFailedException.of(
            Status.PERMISSION_DENIED.withDescription(EtcdError.PERMISSION_DENIED.message()), Outcome.NOT_APPLIED);

    private static ParsedArguments line(String user, String... words) {
        return new ParsedArguments(Map.of("user", user), Map.of("user", ""), List.of(words), -1);
    }

    @Test
    void a_missing_permission_is_explained_with_user_and_key() {
        assertThat(ErrorHint.of(forbidden, "put", line("ann:secret", "b", "1")))
                .isEqualTo("Hint: the user ann has no permission to write b. A user with the role root can grant it:"
                        + " etcdctl role grant-permission ROLE readwrite b");
        assertThat(ErrorHint.of(forbidden, "get", line("ann", "b"))).contains("the user ann", "to read b");
        assertThat(ErrorHint.of(forbidden, "user list", line("ann"))).contains("the user ann", "role root");
    }

    @Test
    void connection_errors_are_explained_with_flags() {
        CallFailedException late = CallFailedException.timeout(
                Outcome.NOT_APPLIED,
                Duration.ofSeconds(5),
                EndpointFailures.of("a:1: its CA is not trusted: TlsOptions.caCertificates", Cause.CERTIFICATE));
        assertThat(ErrorHint.of(late, "get", line("", "a"))).isEqualTo("Hint: a:1: its CA is not trusted: --cacert");
    }

    @Test
    void other_errors_have_no_hint() {
        CallFailedException future = CallFailedException.of(
                Status.OUT_OF_RANGE.withDescription(EtcdError.FUTURE_REVISION.message()), Outcome.NOT_APPLIED);
        assertThat(ErrorHint.of(future, "get", line("", "a"))).isEmpty();
    }
}
