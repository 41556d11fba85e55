package dev.pharos.runtime.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdNumberFormatTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0 B",
        "9, 9 B",
        "10, 10 B",
        "999, 999 B",
        "1000, 1.0 kB",
        "1024, 1.0 kB",
        "9949, 9.9 kB",
        "9950, 10 kB",
        "20480, 20 kB",
        "24576, 25 kB",
        "25165824, 25 MB",
        "1500000, 1.5 MB",
        "2147483648, 2.1 GB",
        "9223372036854775807, 9.2 EB"
    })
    void sizes_are_rounded_as_in_etcd(long bytes, String text) {
        assertThat(EtcdNumberFormat.size(bytes)).isEqualTo(text);
    }

    @Test
    void ids_are_formatted_with_and_without_padding() {
        assertThat(EtcdNumberFormat.hex(-1)).isEqualTo("ffffffffffffffff");
        assertThat(EtcdNumberFormat.hex16(0xabc)).isEqualTo("0000000000000abc");
        assertThat(EtcdNumberFormat.hexColumn(0xabc)).isEqualTo("             abc");
        assertThat(EtcdNumberFormat.unsigned(-1)).isEqualTo("18446744073709551615");
        assertThat(EtcdNumberFormat.escapedBytes("foo\u00ff")).isEqualTo("\\x66\\x6f\\x6f\\xff");
    }
}
