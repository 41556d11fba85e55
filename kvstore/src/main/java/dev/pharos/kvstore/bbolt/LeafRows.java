package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.PageFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the rows of a bucket in the second pass, one leaf at a time, and checks that they haven't changed since the
 * first pass.
 */
final class LeafRows implements AutoCloseable {
    private final String bucket;
    private final CheckedRows rows;

    LeafRows(BucketRows source) {
        this.bucket = source.name();
        this.rows = new CheckedRows(source);
    }

    List<Row> next(PlannedPage leaf) {
        List<Row> page = new ArrayList<>(leaf.count());
        long bytes = PageFormat.HEADER_BYTES;
        while (page.size() < leaf.count()) {
            if (!rows.next()) {
                throw changed("rows are missing");
            }
            Row row = rows.row();
            bytes += row.sizeInLeaf();
            if (bytes > leaf.bytes()) {
                throw changed("rows have become larger");
            }
            page.add(row);
        }
        if (bytes < leaf.bytes()) {
            throw changed("rows have become smaller");
        }
        if (!page.isEmpty() && !Arrays.equals(page.get(0).key(), leaf.firstKey())) {
            throw changed("keys differ");
        }
        return page;
    }

    void expectEnd() {
        if (rows.next()) {
            throw changed("there are new rows");
        }
    }

    private IllegalStateException changed(String how) {
        return new IllegalStateException("bucket " + bucket + " changed while it was being written: " + how);
    }

    @Override
    public void close() {
        rows.close();
    }
}
