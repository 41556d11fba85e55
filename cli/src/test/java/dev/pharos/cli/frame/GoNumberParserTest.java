package dev.pharos.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class GoNumberParserTest {
    @Test
    void signed_numbers_have_64_bits() {
        assertThat(GoNumberParser.parseInt("7fffffffffffffff", 16)).isEqualTo(Long.MAX_VALUE);
        assertThat(GoNumberParser.parseInt("-9223372036854775808", 10)).isEqualTo(Long.MIN_VALUE);
        assertThatThrownBy(() -> GoNumberParser.parseInt("8000000000000000", 16))
                .hasMessage("strconv.ParseInt: parsing \"8000000000000000\": value out of range");
    }

    @Test
    void unsigned_numbers_have_64_bits_and_no_sign() {
        assertThat(GoNumberParser.parseUint("ffffffffffffffff", 16)).isEqualTo(-1);
        assertThatThrownBy(() -> GoNumberParser.parseUint("10000000000000000", 16))
                .hasMessageEndingWith("value out of range");
        assertThatThrownBy(() -> GoNumberParser.parseUint("-1", 16))
                .hasMessage("strconv.ParseUint: parsing \"-1\": invalid syntax");
    }

    @Test
    void invalid_numbers_are_rejected() {
        for (String wrong : new String[] {"", "-", "x", "1 ", "0x1", "1_0"}) {
            assertThatThrownBy(() -> GoNumberParser.parseInt(wrong, 10))
                    .as(wrong)
                    .hasMessageEndingWith("invalid syntax");
        }
    }

    @Test
    void flags_accept_numbers_of_any_base() {
        assertThat(GoNumberParser.parseIntOfAnyBase("0x1F")).isEqualTo(31);
        assertThat(GoNumberParser.parseIntOfAnyBase("-0b11")).isEqualTo(-3);
        assertThat(GoNumberParser.parseIntOfAnyBase("017")).isEqualTo(15);
        assertThat(GoNumberParser.parseIntOfAnyBase("0o17")).isEqualTo(15);
        assertThat(GoNumberParser.parseIntOfAnyBase("0")).isZero();
        assertThatThrownBy(() -> GoNumberParser.parseIntOfAnyBase("0xg"))
                .hasMessage("strconv.ParseInt: parsing \"0xg\": invalid syntax");
    }

    @Test
    void booleans_have_several_notations() {
        assertThat(GoNumberParser.parseBool("T")).isTrue();
        assertThat(GoNumberParser.parseBool("0")).isFalse();
        assertThatThrownBy(() -> GoNumberParser.parseBool("yes"))
                .hasMessage("strconv.ParseBool: parsing \"yes\": invalid syntax");
    }
}
