package dev.pharos.raft.storage;

import dev.pharos.raft.model.HardState;

/** The end of a log that was read, from which appending continues. */
public record WalEnd(long offset, int crc, long lastIndex, HardState hardState) {}
