package dev.pharos.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.internal.CompletionCause;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

final class CauseTest {
    private final IllegalStateException failure = new IllegalStateException(new IllegalArgumentException());

    @Test
    void the_cause_is_found_behind_several_stages() {
        CompletableFuture<Object> failed = CompletableFuture.failedFuture(failure);
        CompletableFuture<Throwable> cause = new CompletableFuture<>();
        failed.thenApply(nothing -> nothing).copy().exceptionally(thrown -> {
            cause.complete(CompletionCause.of(new CompletionException(thrown)));
            return null;
        });
        assertThat(cause).isCompletedWithValue(failure);
    }

    @Test
    void a_failure_without_wrapper_is_returned_unchanged() {
        assertThat(CompletionCause.of(failure)).isSameAs(failure);
    }
}
