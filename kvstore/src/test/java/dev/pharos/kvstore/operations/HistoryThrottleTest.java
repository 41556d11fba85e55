package dev.pharos.kvstore.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HistoryThrottleTest {
    private static final long LIMIT = 100 << 20;
    private static final long STEP_NANOS = 10_000_000;
    private static final WriterId LIGHT = new WriterId(new Tenant(Tenant.Kind.USER, "light"), null);

    private long used = LIMIT / 4 * 3;

    private long write(HistoryThrottle throttle, WriterId writer, long bytes, long now) {
        long delay = throttle.delayNanos(writer, bytes, new SpaceUsage(SpaceUsage.Space.STORE, LIMIT, used, used), now);
        used += bytes;
        return delay;
    }

    /** Each heavy writer writes again as soon as its delay has passed. Nothing can be compacted for a minute. */
    @ParameterizedTest
    @CsvSource({"1, 1, user", "1, 6, user", "3, 3, user", "1, 1, root"})
    void heavy_writers_leave_room_for_a_light_one(int members, int writers, String user) {
        List<HistoryThrottle> throttles = Stream.generate(() -> new HistoryThrottle(Duration.ofMinutes(1)))
                .limit(members)
                .toList();
        long[] nextNanos = new long[writers];
        for (long step = 0; step < 6_000; step++) {
            long now = step * STEP_NANOS;
            for (int i = 0; i < writers; i++) {
                WriterId heavy = WriterId.of(
                        new Tenant(Tenant.Kind.USER, user.equals("root") ? user : user + i),
                        ByteString.copyFromUtf8(step + "/key"));
                if (nextNanos[i] <= now) {
                    nextNanos[i] = now + write(throttles.get(i % members), heavy, 20_000, now);
                }
            }
            if (step % 100 == 0) {
                throttles.forEach(throttle -> throttle.tick(now));
                assertThat(write(throttles.get(0), LIGHT, 1000, now)).isZero();
            }
        }
        assertThat(used).isBetween(LIMIT / 100 * 85, LIMIT);
    }

    @Test
    void an_idle_writer_pays_for_a_large_write_afterwards() {
        HistoryThrottle throttle = new HistoryThrottle(Duration.ofMinutes(1));
        assertThat(write(throttle, LIGHT, LIMIT / 10, 0)).isZero();
        assertThatThrownBy(() -> write(throttle, LIGHT, 1000, 0)).hasMessageContaining("too many requests");
    }
}
