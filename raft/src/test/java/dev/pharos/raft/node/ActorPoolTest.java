package dev.pharos.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.node.ActorPool.MailboxActor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ActorPoolTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Runner first = new Runner();
    private final Runner second = new Runner();
    private final Runner third = new Runner();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final ActorPool pool = new ActorPool("", List.of(first, second, third), failure::complete);

    private static final class Runner extends MailboxActor<Runnable> {
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Runner() {
            super("a runner", new Mailbox<>(Integer.MAX_VALUE), 1);
        }

        void run(Runnable task) {
            mailbox().put(task);
        }

        @Override
        void take(List<Runnable> work) {
            work.forEach(Runnable::run);
        }

        @Override
        void ended() {
            ended.complete(null);
        }
    }

    @BeforeEach
    void start() {
        pool.start();
    }

    @AfterEach
    void finish() {
        assertThat(pool.finish(TIMEOUT)).isTrue();
    }

    @Test
    void one_thread_follows_a_lone_piece_of_work_from_actor_to_actor() {
        CompletableFuture<List<Thread>> threads = new CompletableFuture<>();
        CompletableFuture<Void> hasRung = new CompletableFuture<>();
        first.run(() -> {
            hasRung.join();
            Thread began = Thread.currentThread();
            second.run(() -> {
                Thread wentOn = Thread.currentThread();
                first.run(() -> threads.complete(List.of(began, wentOn, Thread.currentThread())));
            });
        });
        hasRung.complete(null);

        assertThat(threads.join()).containsOnly(threads.join().get(0));
    }

    @Test
    void actors_that_block_hold_up_no_other_one() {
        Semaphore blocked = new Semaphore(0);
        CompletableFuture<Void> end = new CompletableFuture<>();
        Runnable block = () -> {
            blocked.release();
            end.join();
        };
        first.run(() -> {
            second.run(block);
            third.run(block);
        });
        blocked.acquireUninterruptibly(2);
        first.run(() -> end.complete(null));

        end.join();
    }

    @Test
    void work_from_outside_also_starts_what_a_blocked_actor_has_given_to_another() {
        CompletableFuture<Void> given = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        first.run(() -> {
            second.run(() -> done.complete(null));
            given.complete(null);
            done.join();
        });
        given.join();
        first.run(() -> {});

        done.join();
    }

    @Test
    void an_actor_can_start_the_work_of_others_before_its_turn_ends() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        first.run(() -> {
            second.run(() -> done.complete(null));
            ActorPool.shareWork();
            done.join();
        });

        done.join();
    }

    @Test
    void no_work_is_lost_or_done_by_two_threads_at_once() {
        int[] counts = new int[2];
        Semaphore done = new Semaphore(0);
        for (int round = 0; round < 20_000; round++) {
            first.run(() -> {
                counts[0]++;
                second.run(() -> {
                    counts[1]++;
                    done.release();
                });
            });
            if (round % 4 == 3) {
                done.acquireUninterruptibly(4);
            }
        }

        assertThat(counts).containsExactly(20_000, 20_000);
    }

    @Test
    void an_exception_ends_its_actor_and_the_others_finish_their_work() {
        IllegalStateException bug = new IllegalStateException();
        List<String> done = new CopyOnWriteArrayList<>();
        first.run(() -> {
            first.run(() -> done.add("first"));
            second.run(() -> third.run(() -> done.add("third")));
            throw bug;
        });

        assertThat(failure.join()).isSameAs(bug);
        assertThat(pool.finish(TIMEOUT)).isTrue();
        assertThat(done).containsExactly("third");
        assertThat(List.of(first, second, third)).allMatch(actor -> actor.ended.isDone());
    }

    @Test
    void an_actor_can_finish_the_pool() {
        CompletableFuture<Boolean> isFinished = new CompletableFuture<>();
        second.run(() -> isFinished.complete(pool.finish(TIMEOUT)));

        assertThat(isFinished.join()).isTrue();
    }
}
