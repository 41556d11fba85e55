package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchSession.CatchUpBuffer;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CatchUpBufferTest {
    private final CatchUpBuffer buffer = new CatchUpBuffer();

    private static WatchEvent put(String key, long revision) {
        return WatchEvent.puts(List.of(new KeyValue(Bytes.fromUtf8(key), Bytes.EMPTY, revision, revision, 1, 0)))
                .get(0);
    }

    private static WatchEvent delete(String key, long revision) {
        return WatchEvent.delete(Bytes.fromUtf8(key), revision);
    }

    @Test
    void events_of_short_lived_keys_before_a_reported_state_are_held_back() {
        buffer.holdUntil(10);
        assertThat(buffer.hold(List.of(put("a", 5)), 5)).isTrue();
        assertThat(buffer.hold(List.of(put("b", 6), delete("a", 7)), 7)).isTrue();
        assertThat(buffer.hold(List.of(delete("b", 8)), 8)).isFalse();
        assertThat(buffer.drain()).hasSize(4);
        assertThat(buffer.drain()).isEmpty();
    }

    @Test
    void events_after_the_reported_state_are_released() {
        assertThat(buffer.hold(List.of(put("a", 5)), 5)).isFalse();
        assertThat(buffer.drain()).hasSize(1);
        buffer.holdUntil(10);
        assertThat(buffer.hold(List.of(put("b", 9)), 9)).isTrue();
        assertThat(buffer.hold(List.of(delete("b", 10), put("c", 11)), 11)).isFalse();
        assertThat(buffer.drain()).hasSize(3);
    }
}
