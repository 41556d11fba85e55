package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.PageFormat;

/**
 * The size of a page, kept between the two passes. {@code bytes} includes header, elements, keys and values. An empty
 * page has an empty first key.
 */
final class PlannedPage {
    private final byte[] firstKey;
    private final int count;
    private final int bytes;

    PlannedPage(byte[] firstKey, int count, int bytes) {
        this.firstKey = firstKey;
        this.count = count;
        this.bytes = bytes;
    }

    byte[] firstKey() {
        return firstKey;
    }

    int count() {
        return count;
    }

    int bytes() {
        return bytes;
    }

    long pages(int pageSize) {
        return PageFormat.pagesFor(bytes, pageSize);
    }
}
