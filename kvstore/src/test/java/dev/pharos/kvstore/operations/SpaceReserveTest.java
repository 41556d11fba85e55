package dev.pharos.kvstore.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.internal.Tenant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SpaceReserveTest {
    private static final long PERCENT = 1 << 20;
    private static final Tenant REPORTS = new Tenant(Tenant.Kind.USER, "reports");
    private static final Tenant ROOT = new Tenant(Tenant.Kind.USER, "root");

    private final AtomicLong clock = new AtomicLong();
    private final SpaceReserve reserve = new SpaceReserve(SpaceUsage.Space.STORE, clock::get);
    private long used = 50 * PERCENT;

    private void write(Tenant tenant, String key, long bytes) {
        reserve.charge(WriterId.of(tenant, ByteString.copyFromUtf8(key)), bytes, used, 100 * PERCENT, true);
        used += bytes;
    }

    private RequestRejectedException flood(Tenant tenant, String keyFormat) {
        try {
            for (int i = 0; i < 1000; i++) {
                write(tenant, keyFormat.formatted(i), PERCENT / 10);
            }
            throw new AssertionError("nothing was refused");
        } catch (RequestRejectedException rejected) {
            return rejected;
        }
    }

    @Test
    void a_user_gains_nothing_by_changing_folders() {
        assertThat(flood(REPORTS, "folder%d/key").advice()).contains("user \"reports\" has recently written");
        assertThat(used / PERCENT).isEqualTo(84);
    }

    @Test
    void each_flood_leaves_a_third_of_the_room() {
        assertThat(flood(ROOT, "jobs/%d").advice()).contains("user \"root\" in jobs/");
        flood(ROOT, "logs/%d");
        assertThat(used / PERCENT).isEqualTo(94);
        flood(REPORTS, "%d");
        assertThat(used / PERCENT).isEqualTo(98);

        write(new Tenant(Tenant.Kind.USER, "orders"), "discovery/orders/instances/one", 1000);
    }

    @Test
    void a_client_without_a_user_is_rejected_later_if_it_changes_folders() {
        assertThat(flood(ROOT, "folder%d/key").advice()).contains("user \"root\" has recently written");
        assertThat(used / PERCENT).isEqualTo(96);

        write(REPORTS, "one", 1000);
    }

    @Test
    void a_flood_stays_rejected_until_there_is_room() {
        flood(REPORTS, "%d");
        clock.addAndGet(TimeUnit.HOURS.toNanos(24));
        assertThatThrownBy(() -> write(REPORTS, "one", PERCENT)).isInstanceOf(RequestRejectedException.class);

        used = 79 * PERCENT;
        write(REPORTS, "one", 7 * PERCENT);
    }

    @Test
    void a_nearly_full_store_that_does_not_grow_rejects_no_writer() {
        for (int minute = 0; minute < 600; minute++) {
            used = minute % 5 == 0 ? 87 * PERCENT : used;
            write(ROOT, "/registry/pods/one", PERCENT);
            clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        }
    }
}
