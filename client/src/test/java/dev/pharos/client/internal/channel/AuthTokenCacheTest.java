package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class AuthTokenCacheTest {
    @Test
    void a_login_that_fails_after_the_password_was_corrected_is_repeated() {
        AtomicReference<String> password = new AtomicReference<>("old");
        CompletableFuture<AuthenticateResponse> delayed = new CompletableFuture<>();
        ClusterChannel.AuthTokenCache tokens = new ClusterChannel.AuthTokenCache(
                Optional.of(new ConnectionOptions.Login(() -> Optional.of("app"), () -> List.of(password.get()), true)),
                request -> request.getPassword().equals("old")
                        ? delayed
                        : CompletableFuture.completedFuture(AuthenticateResponse.getDefaultInstance()));
        CompletableFuture<?> token = tokens.get();
        password.set("new");
        delayed.completeExceptionally(
                CallFailedException.of(EtcdError.AUTH_FAILED.toStatus(), CallFailedException.Outcome.NOT_APPLIED));
        assertThat(token).isCompleted();
    }
}
