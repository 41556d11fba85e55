package dev.pharos.runtime.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ByteTextTest {
    @Test
    void every_byte_is_preserved() {
        byte[] all = new byte[256];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) i;
        }
        assertThat(ByteText.bytes(ByteText.of(all))).isEqualTo(all);
        assertThat(ByteText.byteString(ByteText.of(all)).toByteArray()).isEqualTo(all);
        assertThat(ByteText.toUnicode(ByteText.ofUnicode("\u00e4"))).isEqualTo("\u00e4");
    }
}
