package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.Requests;
import dev.pharos.client.kv.PutResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.error.EtcdError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class AuthTokenRenewalTest {
    private final ScriptedMember member = ScriptedMember.start();

    @AfterEach
    void close() {
        member.close();
    }

    private Client client(Credentials who) {
        return Client.builder()
                .endpoints(List.of(member.endpoint()))
                .credentials(who)
                .callTimeout(Requests.TIMEOUT)
                .build();
    }

    @Test
    void concurrent_calls_with_a_rejected_token_share_one_login() {
        try (Client client = client(new Credentials.UserPassword("me", "secret"))) {
            client.kv().put("first", "");
            member.forgetTokens();
            List<CompletableFuture<PutResult>> puts = IntStream.range(0, 50)
                    .mapToObj(number -> client.kv().async().put("k" + number, ""))
                    .toList();
            puts.forEach(CompletableFuture::join);
            assertThat(member.logins()).isEqualTo(2);
            assertThat(member.puts()).hasSize(51).doesNotHaveDuplicates();
        }
    }

    @Test
    void a_write_keeps_its_unknown_outcome_if_the_login_for_its_retry_fails() {
        try (Client client = client(new Credentials.UserPassword("me", "secret"))) {
            CompletableFuture<?> revocation = client.leases().async().revoke(1);
            Await.until(() -> member.revocations() > 0);
            member.rejectLogins();
            assertThatThrownBy(revocation::join)
                    .hasCauseInstanceOf(CallOutcomeUnknownException.class)
                    .hasMessageContaining(EtcdError.AUTH_FAILED.message());
        }
    }

    @Test
    void a_given_token_is_not_renewed() {
        member.forgetTokens();
        try (Client client = client(new Credentials.Token("old"))) {
            assertThatThrownBy(() -> client.kv().put("a", ""))
                    .isInstanceOfSatisfying(
                            CallFailedException.class,
                            failure -> assertThat(failure.is(EtcdError.INVALID_AUTH_TOKEN))
                                    .isTrue());
        }
    }
}
