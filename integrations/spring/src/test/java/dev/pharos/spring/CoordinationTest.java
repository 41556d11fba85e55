package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pharos.app.Pharos;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.lock.LockLostException;
import dev.pharos.recipes.lock.LockNotAcquiredException;
import dev.pharos.spring.coordination.Leaderships;
import dev.pharos.spring.coordination.NamedLocks;
import dev.pharos.spring.coordination.PharosLeaderOnly;
import dev.pharos.spring.coordination.PharosLocked;
import dev.pharos.spring.integration.PharosLeaderInitiator;
import dev.pharos.spring.integration.PharosLockRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

@Timeout(120)
class CoordinationTest extends ApplicationFixture {
    private static final String LOCKS = "apps/orders/locks/";
    private static final String ELECTIONS = "apps/orders/elections/";

    static class Jobs {
        @PharosLocked("report")
        public <T> T report(Supplier<T> work) {
            return work.get();
        }

        @PharosLocked("order/#{#id}")
        public String ship(long id, Supplier<String> work) {
            return work.get();
        }

        @PharosLocked(value = "order/#{#id}", waitFor = "1m")
        public void shipPatiently(long id) {}

        /** Scheduling isn't enabled, so only tests call this. */
        @Scheduled(fixedDelay = 10)
        @PharosLocked("sweep")
        public void sweep() {
            throw new AssertionError("the run was not skipped");
        }

        @PharosLeaderOnly
        public void plan(Runnable work) {
            work.run();
        }
    }

    @EnableScheduling
    static class Nightly {
        static final AtomicInteger RUNS = new AtomicInteger();

        @Scheduled(fixedDelay = 10)
        @PharosLocked(value = "nightly", holdAtLeast = "1h")
        public void run() {
            RUNS.incrementAndGet();
        }
    }

    static class Reactive {
        @PharosLocked("run")
        public Mono<String> run() {
            return Mono.empty();
        }
    }

    static class Role {
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        @Bean
        PharosLeaderInitiator initiator(Pharos pharos) {
            return new PharosLeaderInitiator(pharos, "import");
        }

        @EventListener
        void record(AbstractLeaderEvent event) {
            events.add(event.getClass().getSimpleName() + " " + event.getRole());
        }
    }

    private int contenders() {
        return client.kv().get(Get.prefix(LOCKS)).keyValues().size();
    }

    @Test
    void a_locked_method_excludes_other_instances_per_key_and_is_reentrant() {
        Jobs one = start(Jobs.class).getBean(Jobs.class);
        Jobs other = start(Jobs.class).getBean(Jobs.class);
        List<CompletableFuture<Void>> waiting = new ArrayList<>();

        String result = one.ship(1, () -> {
            assertThatThrownBy(() -> other.ship(1, () -> "both"))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContainingAll("Jobs.ship", "order/1");
            assertThat(other.ship(2, () -> "another order")).isEqualTo("another order");
            assertThat(one.ship(1, () -> "nested")).isEqualTo("nested");
            waiting.add(CompletableFuture.runAsync(() -> other.shipPatiently(1)));
            await().until(() -> contenders() == 2);
            assertThat(waiting.get(0)).isNotDone();
            return "shipped";
        });

        assertThat(result).isEqualTo("shipped");
        waiting.get(0).join();
        assertThatThrownBy(() -> one.ship(1, () -> {
                    throw new IllegalStateException("of the method");
                }))
                .hasMessage("of the method");
        assertThat(contenders()).isZero();
    }

    @Test
    void a_locked_method_and_the_lock_of_the_same_name_exclude_each_other() {
        ApplicationContext application = start(Jobs.class);
        Jobs jobs = application.getBean(Jobs.class);
        DistributedLock lock = application.getBean(Pharos.class).lock("report");

        Optional<LockHandle> duringMethod = jobs.report(lock::tryAcquire);
        assertThat(duringMethod).isEmpty();

        LockHandle handle = lock.acquireAsync().join();
        assertThatThrownBy(() -> jobs.report(() -> "both")).isInstanceOf(LockNotAcquiredException.class);
        handle.close();
    }

    @Test
    void locks_of_the_same_name_in_two_applications_are_independent() {
        Jobs orders = start(Jobs.class).getBean(Jobs.class);
        Jobs stock = start(Jobs.class, "spring.application.name=stock", "pharos.credentials=" + addApplication("stock"))
                .getBean(Jobs.class);

        String result = orders.report(() -> stock.report(() -> "both"));

        assertThat(result).isEqualTo("both");
    }

    @Test
    @Tag("long")
    void a_minimum_hold_survives_a_redeployment_and_ends_at_its_time() {
        ConfigurableApplicationContext old = start(Nightly.class);
        await().until(() -> Nightly.RUNS.get() == 1);
        old.close();

        ApplicationContext redeployed = start(Nightly.class);
        redeployed.getBean(Nightly.class).run();
        assertThat(Nightly.RUNS).hasValue(1);
        assertThat(redeployed
                        .getBean(PharosLockRegistry.class)
                        .obtain("nightly")
                        .tryLock())
                .isFalse();

        client.kv()
                .put(Put.of(LOCKS + "nightly/held-until", Instant.now().toString())
                        .keepLease());
        await().until(() -> Nightly.RUNS.get() == 2);
    }

    @Test
    @Tag("long")
    @ExtendWith(OutputCaptureExtension.class)
    void an_outage_skips_a_scheduled_run_with_one_line_and_fails_other_calls(CapturedOutput log) {
        Jobs jobs = start(Jobs.class, "pharos.call-timeout=1s").getBean(Jobs.class);
        cluster.member(0).stop();

        jobs.sweep();

        assertThat(log.getAll())
                .containsOnlyOnce("Skipped a scheduled run of Jobs.sweep")
                .doesNotContain("\tat ");
        assertThatThrownBy(() -> jobs.ship(1, () -> "")).hasMessageContaining(cluster.endpoint());
    }

    @Test
    void only_the_leader_runs_and_another_takes_over() {
        ConfigurableApplicationContext leader = start(Jobs.class);
        List<String> runs = new CopyOnWriteArrayList<>();
        leader.getBean(Jobs.class).plan(() -> runs.add("leader"));
        ConfigurableApplicationContext follower = start(Jobs.class);

        follower.getBean(Jobs.class).plan(() -> runs.add("follower"));
        assertThat(runs).containsExactly("leader");

        leader.close();
        await().untilAsserted(() -> {
            follower.getBean(Jobs.class).plan(() -> runs.add("follower"));
            assertThat(runs).contains("follower");
        });
    }

    @Test
    void a_method_that_returns_before_its_work_is_rejected_at_the_start() {
        assertThatThrownBy(() -> start(Reactive.class)).hasMessageContainingAll("Reactive.run", "acquireAsync");
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry") // The test takes the lock apart.
    void the_lock_registry_follows_the_contract_of_locks_and_reports_a_loss() throws Exception {
        ApplicationContext application = start(Jobs.class);
        Lock lock = application.getBean(PharosLockRegistry.class).obtain("order/1");

        Thread.currentThread().interrupt();
        lock.lock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(lock.tryLock(0, TimeUnit.SECONDS)).isTrue();
        lock.unlock();
        assertThat(CompletableFuture.supplyAsync(lock::tryLock).get()).isFalse();
        assertThatThrownBy(() -> CompletableFuture.runAsync(lock::unlock).get())
                .hasCauseInstanceOf(IllegalMonitorStateException.class);

        CompletableFuture<Void> lost =
                application.getBean(NamedLocks.class).held("order/1").lost();
        client.leases()
                .revoke(client.kv().get(Get.prefix(LOCKS)).keyValues().get(0).lease());
        lost.get();
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        await().ignoreExceptions()
                .until(() ->
                        application.getBean(Jobs.class).ship(1, () -> "again").equals("again"));
    }

    @Test
    void a_role_passes_on_when_its_leader_yields() throws InterruptedException {
        ApplicationContext one = start(Role.class);
        assertThat(one.getBean(Role.class).events.take()).isEqualTo("OnGrantedEvent import");
        ApplicationContext other = start(Role.class);
        await().until(() ->
                client.kv().get(Get.prefix(ELECTIONS + "import/")).keyValues().size() == 2);
        Context leading = one.getBean(PharosLeaderInitiator.class).getContext();
        assertThat(leading.isLeader()).isTrue();

        leading.yield();
        assertThat(other.getBean(Role.class).events.take()).isEqualTo("OnGrantedEvent import");
        assertThat(one.getBean(Role.class).events).containsExactly("OnRevokedEvent import");
        assertThat(leading.isLeader()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_stop_passes_nothing_on_while_a_method_runs(boolean isLocked) throws Exception {
        ConfigurableApplicationContext application = start(Jobs.class);
        await().until(() ->
                application.getBean(Leaderships.class).held("orders").isPresent());
        Jobs jobs = application.getBean(Jobs.class);
        Thread stopping = new Thread(application::close);
        Supplier<String> work = () -> {
            beginStop(stopping);
            assertThat(client.kv().get(Get.prefix(isLocked ? LOCKS : ELECTIONS)).keyValues())
                    .hasSize(1);
            return "done";
        };

        if (isLocked) {
            jobs.ship(1, work);
        } else {
            jobs.plan(() -> assertThat(work.get()).isEqualTo("done"));
        }
        stopping.join();
        assertThat(application.isActive()).isFalse();
    }

    /** Starts the thread, and returns when its stop waits for running methods. */
    private static void beginStop(Thread stopping) {
        stopping.start();
        await().until(() -> !stopping.isAlive()
                || Stream.of(stopping.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("timedWait")));
    }

    @Test
    void a_stop_tells_running_methods_and_lets_them_finish() throws InterruptedException {
        ConfigurableApplicationContext application = start(Jobs.class);
        Jobs jobs = application.getBean(Jobs.class);
        NamedLocks locks = application.getBean(NamedLocks.class);
        Leaderships leaderships = application.getBean(Leaderships.class);
        await().until(() -> leaderships.held("orders").isPresent());
        Thread stopping = new Thread(application::close);
        List<String> runs = new ArrayList<>();

        jobs.plan(() -> jobs.report(() -> {
            Leadership leadership = leaderships.held("orders").orElseThrow();
            stopping.start();
            leadership.lost().join();
            assertThat(leaderships.held("orders")).contains(leadership);
            locks.held("report").lost().join();

            assertThat(client.kv()
                            .commit(Txn.when(
                                    leadership.guard(), locks.held("report").guard()))
                            .succeeded())
                    .isTrue();
            jobs.plan(() -> runs.add("nested leader"));
            return jobs.report(() -> runs.add("nested lock"));
        }));

        stopping.join();
        assertThat(runs).containsExactly("nested leader", "nested lock");
    }

    @Test
    void closing_a_child_context_does_not_stop_the_recipes_of_its_parent() throws InterruptedException {
        ConfigurableApplicationContext parent = start(Jobs.class);
        Pharos pharos = parent.getBean(Pharos.class);
        try (Leadership leadership =
                pharos.election("import").campaignAsync("parent").join()) {
            try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext()) {
                child.setParent(parent);
                child.register(PharosAutoConfiguration.class);
                child.refresh();
            }
            assertThat(leadership.isHeld()).isTrue();
        }
    }

    @Test
    void a_stop_rejects_new_locks_but_not_those_that_running_work_needs() throws InterruptedException {
        ConfigurableApplicationContext application = start(Jobs.class);
        Jobs jobs = application.getBean(Jobs.class);
        Thread stopping = new Thread(application::close);

        jobs.ship(1, () -> {
            beginStop(stopping);
            assertThatThrownBy(CompletableFuture.runAsync(() -> jobs.shipPatiently(1))::join)
                    .hasMessageContaining("the application is shutting down");
            assertThat(CompletableFuture.runAsync(jobs::sweep)).succeedsWithin(Duration.ofMinutes(1));
            return jobs.ship(2, () -> "nested");
        });
        stopping.join();
    }

    @Test
    void a_leader_method_that_outlasts_the_stop_can_call_another_and_then_resigns() {
        ConfigurableApplicationContext application = start(Jobs.class);
        Leaderships leaderships = application.getBean(Leaderships.class);
        await().until(() -> leaderships.held("orders").isPresent());
        Jobs jobs = application.getBean(Jobs.class);
        Thread stopping = new Thread(leaderships::stop);
        List<String> runs = new CopyOnWriteArrayList<>();

        jobs.plan(() -> {
            beginStop(stopping);
            // This ends the wait as its timeout would.
            stopping.interrupt();
            await().until(() -> !stopping.isAlive());
            CompletableFuture.runAsync(() -> jobs.plan(() -> runs.add("new"))).join();
            jobs.plan(() -> runs.add("nested"));
        });

        assertThat(runs).containsExactly("nested");
        await().until(() -> client.kv().get(Get.prefix(ELECTIONS)).keyValues().isEmpty());
    }

    @EnableScheduling
    static class Billing {
        static final List<Long> SECONDS = new CopyOnWriteArrayList<>();

        /** The instance that comes second waits for the lock, like one whose clock is behind. */
        @Scheduled(cron = "* * * * * *")
        @PharosLocked(value = "tick", waitFor = "1m")
        public void run() {
            SECONDS.add(Instant.now().getEpochSecond());
        }
    }

    @Test
    @Tag("long")
    void a_cron_job_runs_once_for_each_tick_and_whenever_it_is_called() {
        start(Billing.class);
        Billing billing = start(Billing.class).getBean(Billing.class);
        long begin = Instant.now().getEpochSecond();
        int earlier = Billing.SECONDS.size();
        await().until(() -> Billing.SECONDS.size() >= earlier + 8);
        int runs = Billing.SECONDS.size();
        // A run of the current tick and of the one before may have been under way.
        assertThat((long) runs - earlier)
                .isLessThanOrEqualTo(Instant.now().plusMillis(100).getEpochSecond() - begin + 2);
        billing.run();
        billing.run();
        assertThat(Billing.SECONDS).hasSizeGreaterThanOrEqualTo(runs + 2);
    }

    public record Mail(@Nullable String to) {}

    static class Mailer {
        @PharosLocked(value = "${lock}", waitFor = "${wait:0}")
        public void send(Mail mail) {}
    }

    @Test
    void a_wrong_lock_expression_fails_at_startup() {
        for (String name : List.of("#{#male}", "#{mail}", "#{#mail.too}", "#{#mail.to.lower()}", "mail-{to}")) {
            assertThatThrownBy(() -> start(Mailer.class, "lock=" + name))
                    .hasMessageContainingAll("Mailer.send", "lock name");
        }
        assertThatThrownBy(() -> start(Mailer.class, "lock=mail", "wait=10")).hasMessageContaining("needs a unit");
        Mailer mailer =
                start(Mailer.class, "lock=mail-#{#mail.to?.toLowerCase()}").getBean(Mailer.class);
        mailer.send(new Mail("Anna"));
        assertThatThrownBy(() -> mailer.send(new Mail(null))).hasMessageContaining("is null");
    }

    @Test
    void a_method_that_has_lost_its_lock_does_not_return_normally() {
        Jobs jobs = start(Jobs.class).getBean(Jobs.class);
        assertThatThrownBy(() -> jobs.report(() -> client.kv().delete(Delete.prefix(LOCKS))))
                .isInstanceOf(LockLostException.class);
    }
}
