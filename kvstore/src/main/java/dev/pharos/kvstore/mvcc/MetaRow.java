package dev.pharos.kvstore.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.mvcc.HistoryRow.BigEndian;

/** The counters of the store in {@link ColumnFamily#META}. */
public enum MetaRow {
    REVISION("revision"),
    /** The compact revision that readers see. */
    SCHEDULED_COMPACTION("compaction.scheduled"),
    /** The last compact revision whose superseded records are removed. */
    FINISHED_COMPACTION("compaction.finished"),
    /** The size of all records ever written; updated by the apply thread. */
    BYTES_WRITTEN("bytes.written"),
    /** The size of all records removed by compactions; updated by the compactor. */
    BYTES_REMOVED("bytes.removed"),
    /** The maximum size since the last defragmentation. */
    BYTES_HIGH_WATER("bytes.highWater"),
    /** Present while an import is in progress. */
    IMPORTING("importing");

    private final String storedName;

    MetaRow(String storedName) {
        this.storedName = storedName;
    }

    private byte[] key() {
        return storedName.getBytes(UTF_8);
    }

    public void put(RowBatch batch, long number) {
        byte[] value = new byte[Long.BYTES];
        BigEndian.putLong(value, 0, number);
        batch.put(ColumnFamily.META, key(), value);
    }

    void delete(RowBatch batch) {
        batch.delete(ColumnFamily.META, key());
    }

    public long get(RowReader rowReader, long defaultValue) {
        byte[] value = rowReader.get(ColumnFamily.META, key());
        if (value == null) {
            return defaultValue;
        }
        if (value.length != Long.BYTES) {
            throw new BackendException("the store is damaged: the row " + storedName + " has an invalid length of "
                    + value.length + " bytes");
        }
        return BigEndian.getLong(value, 0);
    }
}
