package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.chaos.WireBytes;
import dev.pharos.server.listen.fakes.FakeServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class FloodGuardTest {
    private static final String RANGE = "/etcdserverpb.KV/Range";
    private static final int ACK = 1;

    /** The frames, which the test repeats. */
    private static final Map<String, byte[]> IDLE_FRAMES = Map.of(
            "settings",
                    new WireBytes().frame(WireBytes.SETTINGS, 0, 0, new byte[0]).bytes(),
            "settings taken",
                    new WireBytes()
                            .frame(WireBytes.SETTINGS, ACK, 0, new byte[0])
                            .bytes(),
            "answers to pings", new WireBytes().frame(6, ACK, 0, new byte[8]).bytes(),
            "priorities",
                    new WireBytes().frame(2, 0, 1, new byte[] {0, 0, 0, 0, 1}).bytes(),
            "frames of no known type",
                    new WireBytes().frame(77, 0, 0, new byte[0]).bytes(),
            "data without data",
                    new WireBytes().frame(WireBytes.DATA, 0, 1, new byte[0]).bytes());

    private final EventLoops loops = EventLoops.start(2, "flood-test");
    private ListenerGroup listener;

    @BeforeEach
    void open() {
        ListenOptions loopback = ListenOptions.of(List.of(ListenAddress.tcp("127.0.0.1", 0)), 1 << 20);
        listener = ListenerGroup.start(loopback, ListenerProtocols.grpcOnly(new FakeServer().grpc()), loops);
    }

    @AfterEach
    void close() throws InterruptedException {
        listener.stop(Duration.ZERO);
        loops.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "settings",
                "settings taken",
                "answers to pings",
                "priorities",
                "frames of no known type",
                "data without data"
            })
    void floods_of_frames_without_a_request_end_the_connection(String kind) throws IOException {
        WireBytes frames = new WireBytes().http2().call(1, RANGE);
        // The settings at the start of the connection count, too.
        for (int i = 0; i < FloodGuard.MAX_IDLE_FRAMES; i++) {
            frames.say(IDLE_FRAMES.get(kind));
        }
        try (RawConnection client = new RawConnection(listener.port())) {
            assertThat(client.send(frames.bytes()).readToEnd())
                    .endsWith("\u000bmore than 1000 empty or control frames in 10 s");
        }
    }
}
