package dev.pharos.raft.storage;

/** The type of a record, with its number in the file format. */
public enum RecordType {
    METADATA(1),
    ENTRY(2),
    HARD_STATE(3),
    /** Has no data. Its crc field carries the checksum of the previous segment. */
    CRC(4),
    MARKER(5);

    /** The largest number of a record type in the file format. */
    static final int MAX_NUMBER = 5;

    private static final RecordType[] IN_ORDER = values();

    private final int number;

    RecordType(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    static RecordType numbered(int number) {
        return IN_ORDER[number - 1];
    }
}
