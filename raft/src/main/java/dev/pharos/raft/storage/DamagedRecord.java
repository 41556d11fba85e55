package dev.pharos.raft.storage;

/**
 * Describes why no record could be read at {@code start}. {@code end} is where the record would end according to its
 * frame, possibly after the end of the file. It is equal to {@code start} if the frame is invalid.
 */
public record DamagedRecord(long start, long end, String reason) {}
