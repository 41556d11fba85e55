package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.wire.internal.Tenant;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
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

    @Test
    void a_tenant_leaves_threads_to_the_others_and_its_tasks_still_all_run() {
        Queue<Runnable> threads = new ArrayDeque<>();
        FairExecutor executor = new FairExecutor(threads::add, 3, 1);
        List<String> order = new ArrayList<>();
        executor.of(user("greedy")).execute(() -> {
            executor.of(user("greedy")).execute(() -> order.add("greedy 2"));
            executor.of(user("modest")).execute(() -> order.add("modest"));
            runAll(threads);
            order.add("greedy 1");
        });

        runAll(threads);

        assertThat(order).containsExactly("modest", "greedy 1", "greedy 2");
    }

    @Test
    void tenants_take_turns_on_an_event_loop_also_after_a_failed_task() throws Exception {
        EventExecutor loop = new DefaultEventExecutor();
        FairLoopExecutor executor = new FairLoopExecutor(loop);
        BlockingQueue<String> order = new LinkedBlockingQueue<>();
        try {
            loop.execute(() -> {
                executor.of(user("broken")).execute(() -> {
                    throw new IllegalStateException("expected");
                });
                for (String name : List.of("greedy", "greedy", "modest")) {
                    executor.of(user(name)).execute(() -> order.add(name));
                }
            });

            assertThat(List.of(order.take(), order.take(), order.take())).containsExactly("greedy", "modest", "greedy");
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
        }
        executor.of(user("late")).execute(() -> order.add("late"));
        assertThat(order).containsExactly("late");
    }

    private static void runAll(Queue<Runnable> tasks) {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
