package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.wire.internal.Tenant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
    private static Tenant user(String name) {
        return new Tenant(Tenant.Kind.USER, name);
    }

    @Test
    void tenants_take_turns_on_threads_and_each_has_its_own_queue() {
        Queue<Runnable> thread = new ArrayDeque<>();
        FairExecutor executor = new FairExecutor(thread::add, 3);
        List<String> order = new ArrayList<>();
        for (String name : List.of("greedy", "greedy", "greedy", "modest")) {
            executor.of(user(name)).execute(() -> order.add(name));
        }

        assertThatThrownBy(() -> executor.of(user("greedy")).execute(() -> {}))
                .isInstanceOf(RejectedExecutionException.class);
        thread.forEach(Runnable::run);
        assertThat(order).containsExactly("greedy", "modest", "greedy", "greedy");
    }
}
