package dev.pharos.server.api.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.api.console.PageResponder.RenderQueue;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RenderQueueTest {
    @Test
    void one_user_can_take_neither_all_places_nor_all_turns() throws InterruptedException {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        CountDownLatch done = new CountDownLatch(6);
        List<String> order = new CopyOnWriteArrayList<>();
        try (RenderQueue queue = new RenderQueue("test", 1, new FairBudget(8 << 20))) {
            Consumer<String> submit = user -> queue.submit(new Tenant(Tenant.Kind.USER, user), 1 << 20, () -> {
                gate.join();
                order.add(user);
                done.countDown();
            });
            Collections.nCopies(5, "greedy").forEach(submit);
            assertThatThrownBy(() -> submit.accept("greedy")).hasMessageContaining("busy");
            submit.accept("modest");
            gate.complete(null);
            done.await();
        }
        assertThat(order).containsExactly("greedy", "modest", "greedy", "greedy", "greedy", "greedy");
    }
}
