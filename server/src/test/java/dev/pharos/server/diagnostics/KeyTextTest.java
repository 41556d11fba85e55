package dev.pharos.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.value.Bytes;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyTextTest {
    @Test
    void text_stays_readable_and_other_bytes_are_escaped() {
        assertThat(KeyText.encode(Bytes.fromUtf8("订单/a b/🙂"))).isEqualTo("订单/a b/🙂");
        assertThat(KeyText.encode(Bytes.fromHex("2534310aff"))).isEqualTo("%2541%0A%FF");
        assertThat(KeyText.decode("100% sure")).isEqualTo(Bytes.fromUtf8("100% sure"));
    }

    @Test
    void every_key_comes_back_unchanged() {
        Random random = new Random(3);
        for (int round = 0; round < 20_000; round++) {
            byte[] key = new byte[random.nextInt(12)];
            random.nextBytes(key);
            assertThat(KeyText.decode(KeyText.encode(Bytes.copyOf(key)))).isEqualTo(Bytes.copyOf(key));
        }
    }
}
