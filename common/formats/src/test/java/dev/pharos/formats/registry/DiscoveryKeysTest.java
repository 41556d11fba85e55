package dev.pharos.formats.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.wire.value.Bytes;
import org.junit.jupiter.api.Test;

final class DiscoveryKeysTest {
    private static final DiscoveryKeys KEYS = DiscoveryKeys.defaults();

    @Test
    void keys_are_parsed_as_they_were_made() {
        for (KeyType keyType : new KeyType[] {KeyType.INSTANCE, KeyType.OVERRIDE}) {
            assertThat(KEYS.parse(Bytes.fromUtf8(KEYS.key("orders", keyType, "10.0.0.7:80"))))
                    .contains(new ParsedKey("orders", keyType, "10.0.0.7:80"));
        }
        assertThat(KEYS.parse(Bytes.fromUtf8(KEYS.settingsKey("orders"))))
                .contains(new ParsedKey("orders", KeyType.SETTINGS, ""));
    }

    @Test
    void other_keys_are_ignored() {
        for (String key :
                new String[] {"x", "discovery/", "discovery/a/b", "discovery/a/instances/b/c", "discoveries/a/settings"
                }) {
            assertThat(KEYS.parse(Bytes.fromUtf8(key))).isEmpty();
        }
    }

    /** A catalog would fail on such a key, and lose the changes of other services that arrive with it. */
    @Test
    void keys_with_an_empty_name_are_ignored() {
        assertThat(KEYS.parse(Bytes.fromUtf8("discovery/a/overrides/"))).isEmpty();
        assertThat(KEYS.parse(Bytes.fromUtf8("discovery//settings"))).isEmpty();
    }

    @Test
    void acknowledgements_are_outside_the_watched_prefix() {
        assertThat(KEYS.consumerAckPrefix("orders")).doesNotStartWith(KEYS.rootPrefix());
    }

    @Test
    void ambiguous_names_are_rejected() {
        assertThatThrownBy(() -> KEYS.servicePrefix("a/b")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> KEYS.servicePrefix("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new DiscoveryKeys("a/")).isInstanceOf(IllegalArgumentException.class);
    }
}
