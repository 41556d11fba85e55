package dev.pharos.kvstore.watch;

import dev.pharos.wire.value.KeyRange;

/** An item with a key range that never changes. */
interface RangeItem {
    KeyRange range();
}
