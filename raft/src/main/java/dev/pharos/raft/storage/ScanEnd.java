package dev.pharos.raft.storage;

/**
 * The position after the last valid record of the newest segment, the checksum up to there, and the position up to
 * which later records prove that the data was synced.
 */
record ScanEnd(long offset, int crc, long provenSynced) {}
