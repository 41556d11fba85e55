package dev.pharos.haproxy.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.config.Bind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

final class UnavailablePortsTest {
    /** Binds an address that is reserved for documentation, so no machine has it. */
    private static final String ELSEWHERE = "frontend a\n  bind 192.0.2.1:8080\n";

    private static final String RUNNING = "frontend stats\n  bind 127.0.0.1:8404\n";
    private static final long GUESS_LIFETIME = UnavailablePorts.GUESS_LIFETIME.toNanos();

    @Test
    void ports_that_an_external_haproxy_may_be_able_to_bind_are_retried_later() {
        UnavailablePorts ports = new UnavailablePorts(false);
        assertThat(ports.findAfterFailure(RUNNING, ELSEWHERE, "", 5)).hasSize(1);
        assertThat(ports.areFreeAgain(GUESS_LIFETIME)).isFalse();
        assertThat(ports.areFreeAgain(GUESS_LIFETIME + 5)).isTrue();
        assertThat(ports.known()).isEmpty();
        // The update has failed again.
        assertThat(ports.findAfterFailure(RUNNING, ELSEWHERE, "", GUESS_LIFETIME + 6))
                .hasSize(1);
        assertThat(ports.areFreeAgain(GUESS_LIFETIME + 7)).isFalse();
    }

    @Test
    void a_stopped_external_haproxy_lacks_only_ports_that_are_in_use() throws IOException {
        UnavailablePorts ports = new UnavailablePorts(false);
        assertThat(ports.findAfterFailure("", ELSEWHERE, "", 0)).isEmpty();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String inUse = "frontend b\n  bind 127.0.0.1:" + taken.getLocalPort() + "\n";
            assertThat(ports.findAfterFailure("", ELSEWHERE + inUse, "", 0).keySet())
                    .extracting(bind -> bind.section().name())
                    .containsExactly("b");
        }
        assertThat(ports.areFreeAgain(1)).isTrue();
    }

    @Test
    void ports_that_this_process_cannot_bind_are_unavailable_to_its_child_haproxy() {
        UnavailablePorts ports = new UnavailablePorts(true);
        assertThat(ports.findAfterFailure("", ELSEWHERE, "", 0)).hasSize(1);
        assertThat(ports.areFreeAgain(2 * GUESS_LIFETIME)).isFalse();
    }

    @Test
    void a_port_of_haproxy_itself_is_unavailable_in_every_spelling_once_a_reload_has_failed() throws IOException {
        UnavailablePorts ports = new UnavailablePorts(true);
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String config = "frontend a\n  bind HOST:" + taken.getLocalPort() + "\n";
            String running = config.replace("HOST", "127.0.0.2");
            assertThat(ports.findBeforeReload(running, config.replace("HOST", ""), 0))
                    .isEmpty();
            assertThat(ports.findAfterFailure(running, config.replace("HOST", ""), "", 0))
                    .hasSize(1);
            assertThat(ports.findBeforeReload(running, config.replace("HOST", "[::]"), 0))
                    .hasSize(2);
        }
    }

    @Test
    void a_port_that_only_haproxy_fails_to_bind_is_retried_later() {
        UnavailablePorts ports = new UnavailablePorts(true);
        String complaint = "[ALERT] Binding [haproxy.cfg:2] for frontend a: cannot bind socket";
        assertThat(ports.findAfterFailure(RUNNING, "frontend a\n  bind 127.0.0.1:0\n", complaint, 0))
                .hasSize(1);
        for (int host = 2; host < 20; host++) {
            String next = "127.0.0." + host + ":0";
            assertThat(ports.findBeforeReload(RUNNING, "frontend a\n  bind " + next + "\n", host)
                            .keySet())
                    .hasSizeLessThan(9)
                    .extracting(Bind::address)
                    .contains(next);
        }
        assertThat(ports.areFreeAgain(20)).isFalse();
        assertThat(ports.areFreeAgain(GUESS_LIFETIME)).isTrue();
        assertThat(ports.known()).isEmpty();
    }
}
