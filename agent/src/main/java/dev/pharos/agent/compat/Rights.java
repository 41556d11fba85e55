package dev.pharos.agent.compat;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;

/** The keys that a user may read and write. */
public record Rights(List<KeyRange> readable, List<KeyRange> writable) {
    public static final Rights ALL = new Rights(List.of(KeyRange.all()), List.of(KeyRange.all()));

    public boolean mayRead(KeyRange keys) {
        return readable.stream().anyMatch(granted -> granted.covers(keys));
    }

    public boolean mayRead(String prefix) {
        return readable.equals(ALL.readable) || mayRead(KeyRange.prefix(Bytes.fromUtf8(prefix)));
    }

    public boolean mayWrite(KeyRange keys) {
        return writable.stream().anyMatch(granted -> granted.covers(keys));
    }
}
