package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ReadFloorTest {
    private final ReadFloor floor = new ReadFloor();

    /** Returns the revision that a read sees if its member is at one revision, and the cluster at another. */
    private long read(long member, long cluster) {
        return floor.read(
                        () -> CompletableFuture.completedFuture(member),
                        () -> CompletableFuture.completedFuture(cluster),
                        revision -> ResponseHeader.newBuilder()
                                .setRevision(revision)
                                .build())
                .join();
    }

    @Test
    void reads_never_go_back_before_the_latest_acquisition() {
        floor.onAcquired();
        assertThat(read(5, 10)).isEqualTo(10);
        assertThat(read(10, 20)).isEqualTo(10);
        assertThat(read(9, 20)).isEqualTo(20);
        floor.onAcquired();
        assertThat(read(15, 30)).isEqualTo(30);
        floor.onReleased();
        floor.onReleased();
        assertThat(floor.applies()).isFalse();
    }
}
