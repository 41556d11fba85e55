package dev.pharos.server.security;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.PasswordHashes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PasswordVerifierTest {
    private static final ByteString HASH = PasswordHashes.hash(copyFromUtf8("right"), 4);

    private final AtomicInteger hashed = new AtomicInteger();
    private final PasswordVerifier verifier =
            new PasswordVerifier(4, new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
                @Override
                protected void beforeExecute(Thread thread, Runnable task) {
                    hashed.incrementAndGet();
                }
            });

    @AfterEach
    void stop() {
        verifier.close();
    }

    private CompletableFuture<Boolean> attempt(String address, String user, String password) {
        return verifier.verify(new PasswordVerifier.Attempt(address, user, copyFromUtf8(password), HASH))
                .toCompletableFuture();
    }

    @Test
    void a_right_password_is_hashed_once_for_all_addresses() {
        assertThat(IntStream.range(0, 2_000)
                        .mapToObj(i -> attempt("host" + i % 50, "app", "right"))
                        .toList())
                .allMatch(CompletableFuture::join);
        assertThat(hashed).hasValue(1);
    }

    @Test
    void guesses_are_throttled_also_against_a_remembered_password_but_others_log_in() {
        assertThat(attempt("friend", "app", "right").join()).isTrue();

        long rejected = IntStream.range(0, 500)
                .filter(i -> attempt("guesser", "app", "guess" + i).isCompletedExceptionally())
                .count();

        assertThat(rejected).isGreaterThan(450);
        assertThat(attempt("guesser", "app", "right")
                        .exceptionally(throttled -> false)
                        .getNow(false))
                .isFalse();
        assertThat(attempt("friend", "app", "right")).isCompletedWithValue(true);
        assertThat(attempt("guesser", "other", "right").join()).isTrue();
    }

    @Test
    void guesses_for_many_users_are_throttled_by_their_address() {
        assertThat(IntStream.range(0, 1_000)
                        .filter(i -> attempt("guesser", "user" + i, "guess").isCompletedExceptionally())
                        .count())
                .isGreaterThan(700);
    }
}
