package dev.pharos.failpoints;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.pharos.kvstore.failpoint.Failpoint;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FailpointTest {
    private static final Failpoint POINT = Failpoint.BEFORE_PUBLISHING;

    @AfterEach
    void disableAll() {
        Arrays.stream(Failpoint.values()).forEach(Failpoint::disable);
    }

    @Test
    void every_failpoint_is_found_by_name() {
        assertThat(Failpoint.values())
                .allSatisfy(point -> assertThat(Failpoint.find(point.label())).contains(point));
    }

    @Test
    void a_path_before_the_name_is_ignored() {
        assertThat(Failpoint.find("go.etcd.io/etcd/etcdserver/raftBeforeSave")).contains(Failpoint.RAFT_BEFORE_SAVE);
        assertThat(Failpoint.find("raftbeforesave")).isEmpty();
        assertThat(Failpoint.find("")).isEmpty();
    }

    @Test
    void a_disabled_failpoint_allocates_nothing() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long self = Thread.currentThread().getId();
        hitOften();
        threads.getThreadAllocatedBytes(self);
        long before = threads.getThreadAllocatedBytes(self);
        hitOften();
        long after = threads.getThreadAllocatedBytes(self);

        // Less than a byte per hit; the two readings may allocate a few bytes themselves.
        assertThat(after - before).isLessThan(10_000);
    }

    private static void hitOften() {
        for (int i = 0; i < 100_000; i++) {
            POINT.hit();
            if (POINT.evaluate().isPresent()) {
                throw new AssertionError("the point is on");
            }
        }
    }

    @Test
    void a_failpoint_is_active_between_enable_and_disable() {
        assertThat(Gofail.term(POINT)).isEmpty();
        Gofail.enable(POINT, "return(\"x\")");
        assertThat(Gofail.term(POINT)).isEqualTo("return(\"x\")");
        assertThat(POINT.evaluate()).contains("x");
        POINT.hit();
        POINT.disable();
        assertThat(POINT.evaluate()).isEmpty();
        assertThat(Gofail.term(POINT)).isEmpty();
    }

    @Test
    void a_malformed_term_leaves_the_failpoint_unchanged() {
        Gofail.enable(POINT, "return(\"x\")");
        assertThatThrownBy(() -> Gofail.enable(POINT, "sleep(")).isInstanceOf(InvalidFailpointTermException.class);
        assertThat(POINT.evaluate()).contains("x");
    }

    @Test
    void enabling_a_failpoint_again_resets_its_counters() {
        Gofail.enable(POINT, "1*return(\"x\")");
        assertThat(POINT.evaluate()).contains("x");
        assertThat(POINT.evaluate()).isEmpty();
        Gofail.enable(POINT, "1*return(\"x\")");
        assertThat(POINT.evaluate()).contains("x");
    }

    @Test
    void an_interrupt_ends_a_sleep_and_the_thread_stays_interrupted() {
        Gofail.enable(POINT, "sleep(\"1h\")");
        Thread.currentThread().interrupt();
        POINT.hit();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void a_sleep_ends_by_itself() {
        Gofail.enable(POINT, "sleep(1)");
        POINT.hit();
    }

    @Test
    void a_panic_ends_the_process_with_exit_code_2_and_one_line() throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Victim.class.getName(),
                        "panic(\"as wished\")")
                .start();
        try {
            String errors = new String(child.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(child.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(child.exitValue()).isEqualTo(2);
            assertThat(errors).isEqualTo("panic: failpoint panic: as wished\n");
            assertThat(output).isEqualTo("before\n");
        } finally {
            child.destroyForcibly();
        }
    }

    /** Ends in its main method; its shutdown hook must not run. */
    static final class Victim {
        private Victim() {}

        public static void main(String[] args) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.print("hook\n")));
            Gofail.enable(POINT, args[0]);
            System.out.print("before\n");
            System.out.flush();
            POINT.hit();
            System.out.print("after\n");
        }
    }
}
