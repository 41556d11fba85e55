package dev.pharos.discovery.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.model.Endpoint;
import dev.pharos.discovery.registration.AddressDetector.DetectedAddress;
import dev.pharos.wire.internal.platform.ListeningSockets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Reads a folder in the format of Linux's {@code /proc}, for a little-endian machine. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "imitates /proc with symbolic links")
final class AddressDetectorTest {
    private static final String HEADER =
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid";
    private static final String WILDCARD = "00000000";
    private static final String LOOPBACK = "0100007F";
    private static final String LOOPBACK_AS_IPV6 = "0000000000000000FFFF00000100007F";
    private static final String ONE_INTERFACE = "0500000A";
    private static final List<Endpoint> LOCAL_REGISTRY = List.of(Endpoint.parse("http://127.0.0.1:2379"));
    private static final RegistrationRequest REMOTE =
            RegistrationRequest.of("orders").withHost("10.0.0.7");

    @TempDir
    private Path process;

    private final Map<String, String> settings = new HashMap<>();
    private final StringBuilder tcp = new StringBuilder(HEADER + "\n");
    private final StringBuilder tcp6 = new StringBuilder(HEADER + "\n");
    private int sockets;

    @BeforeEach
    void createFolders() throws IOException {
        Files.createDirectories(process.resolve("fd"));
        Files.createDirectories(process.resolve("net"));
    }

    private static String line(String address, int port, String state, int inode) {
        return "   0: %s:%04X 00000000:0000 %s 00000000:00000000 00:00000000 00000000     0        0 %d 1 0\n"
                .formatted(address, port, state, inode);
    }

    private void listen(String address, int port) throws IOException {
        sockets++;
        (address.length() > WILDCARD.length() ? tcp6 : tcp).append(line(address, port, "0A", sockets));
        Files.createSymbolicLink(process.resolve("fd/" + sockets), Path.of("socket:[" + sockets + "]"));
    }

    private DetectedAddress detect(RegistrationRequest request) throws IOException {
        Files.writeString(process.resolve("net/tcp"), tcp + line(WILDCARD, 1, "01", 999) + line(WILDCARD, 2, "0A", 1));
        Files.writeString(process.resolve("net/tcp6"), tcp6);
        return new AddressDetector(LOCAL_REGISTRY, new ListeningSockets.Proc(process), settings::get).detect(request);
    }

    @Test
    void a_single_listening_port_is_registered() throws IOException {
        tcp.append(line(WILDCARD, 9999, "0A", 4711));
        listen(WILDCARD, 8080);
        assertThat(detect(REMOTE)).isEqualTo(new DetectedAddress("10.0.0.7", Optional.of(8080), ""));
        listen("00000000000000000000000000000000", 8080);
        assertThat(detect(REMOTE).port()).contains(8080);
    }

    @Test
    void without_a_listening_socket_there_is_no_port() throws IOException {
        assertThat(detect(REMOTE).port()).isEmpty();
        assertThat(detect(REMOTE).problem()).contains("does not listen");
    }

    @Test
    void a_setting_chooses_among_several_ports() throws IOException {
        listen(WILDCARD, 8080);
        listen(WILDCARD, 9090);
        assertThat(detect(REMOTE).problem()).contains("[8080, 9090]").contains("register(\"orders\", PORT, ttl)");
        settings.put("PORT", "7070");
        assertThat(detect(REMOTE).port()).isEmpty();
        settings.put("PORT", "9090");
        assertThat(detect(REMOTE).port()).contains(9090);
        settings.put("SERVER_PORT", "8080");
        assertThat(detect(REMOTE).port()).contains(8080);
        settings.put("server.port", "0");
        assertThat(detect(REMOTE).port()).contains(8080);
    }

    @Test
    void a_configured_port_is_awaited_although_another_one_is_open() throws IOException {
        settings.put("SERVER_PORT", "8080");
        assertThat(detect(REMOTE).problem()).contains("SERVER_PORT").contains("8080");
        listen(WILDCARD, 9404);
        assertThat(detect(REMOTE).port()).isEmpty();
        assertThat(detect(REMOTE).problem())
                .contains("SERVER_PORT")
                .contains("8080")
                .contains("[9404]")
                .contains("register(\"orders\", PORT, ttl)");
        listen(WILDCARD, 8080);
        assertThat(detect(REMOTE)).isEqualTo(new DetectedAddress("10.0.0.7", Optional.of(8080), ""));
    }

    @Test
    void a_loopback_port_is_registered_only_if_all_clients_are_local() throws IOException {
        listen(LOOPBACK_AS_IPV6, 8080);
        assertThat(detect(REMOTE).port()).isEmpty();
        assertThat(detect(REMOTE).problem()).contains("127.0.0.1:8080");
        assertThat(detect(RegistrationRequest.of("orders").withHost("localhost"))
                        .port())
                .contains(8080);
        assertThat(detect(RegistrationRequest.of("orders")))
                .isEqualTo(new DetectedAddress("127.0.0.1", Optional.of(8080), ""));
        listen(WILDCARD, 9090);
        assertThat(detect(RegistrationRequest.of("orders")).port()).contains(9090);
    }

    @Test
    void the_host_is_one_on_which_the_program_listens() throws IOException {
        listen(ONE_INTERFACE, 8080);
        assertThat(detect(RegistrationRequest.of("orders")))
                .isEqualTo(new DetectedAddress("10.0.0.5", Optional.of(8080), ""));
        assertThat(detect(RegistrationRequest.of("orders").withPort("http", 8080))
                        .host())
                .isEqualTo("10.0.0.5");
        listen(LOOPBACK, 9090);
        assertThat(detect(RegistrationRequest.of("orders").withPort("http", 9090))
                        .host())
                .isEqualTo("127.0.0.1");
        assertThat(detect(REMOTE.withPort("http", 8080)).host()).isEqualTo("10.0.0.7");
    }

    @Test
    void the_jmx_port_is_ignored() throws IOException {
        listen(WILDCARD, 8080);
        listen(WILDCARD, 9010);
        settings.put("com.sun.management.jmxremote.port", "9010");
        assertThat(detect(REMOTE).port()).contains(8080);
    }

    @Test
    void without_proc_the_settings_are_used() {
        AddressDetector withoutProc =
                new AddressDetector(LOCAL_REGISTRY, new ListeningSockets.Proc(process.resolve("none")), settings::get);
        assertThatThrownBy(() -> withoutProc.detect(REMOTE))
                .hasMessageContainingAll("cannot detect the listening port", "PORT, ttl");
        settings.put("PORT", "8080");
        assertThat(withoutProc.detect(REMOTE).port()).contains(8080);
        assertThat(withoutProc.detect(REMOTE.withPort("http", 80)).problem()).isEmpty();
    }
}
