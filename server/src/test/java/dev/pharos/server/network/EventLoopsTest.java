package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class EventLoopsTest {
    private final EventLoops loops = EventLoops.start(2, "loops-test");

    @AfterEach
    void close() {
        loops.close();
    }

    @Test
    void a_task_runs_once_after_the_current_iteration() throws Exception {
        var loop = loops.group().next();
        List<String> events = new ArrayList<>();
        Runnable end = () -> events.add("end");
        for (int turn = 0; turn < 2; turn++) {
            loop.submit(() -> {
                        for (int request = 0; request < 3; request++) {
                            events.add(loops.runAfterIteration(end) ? "request" : "no loop");
                        }
                    })
                    .get();
            loop.submit(() -> events.add("next")).get();
        }
        assertThat(events)
                .containsExactly(
                        "request", "request", "request", "end", "next", "request", "request", "request", "end", "next");
    }

    @Test
    void tasks_run_in_the_order_in_which_they_were_added() throws Exception {
        List<Integer> events = new ArrayList<>();
        var loop = loops.group().next();
        loop.submit(() -> {
                    for (int task = 0; task < 3; task++) {
                        int number = task;
                        loops.runAfterIteration(() -> events.add(number));
                    }
                })
                .get();
        loop.submit(() -> {}).get();
        assertThat(events).containsExactly(0, 1, 2);
    }

    @Test
    void a_task_added_by_a_task_runs_after_the_next_iteration() throws Exception {
        List<String> events = new ArrayList<>();
        var loop = loops.group().next();
        loop.submit(() -> loops.runAfterIteration(() -> {
                    events.add("first");
                    loops.runAfterIteration(() -> events.add("second"));
                }))
                .get();
        loop.submit(() -> {}).get();
        loop.submit(() -> {}).get();
        assertThat(events).containsExactly("first", "second");
    }

    @Test
    void other_threads_cannot_add_tasks() {
        List<String> events = new ArrayList<>();
        assertThat(loops.runAfterIteration(() -> events.add("ran"))).isFalse();
        loops.close();
        assertThat(events).isEmpty();
    }
}
