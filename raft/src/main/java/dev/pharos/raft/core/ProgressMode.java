package dev.pharos.raft.core;

/** How a leader sends entries to one member. */
public enum ProgressMode {
    /** The leader doesn't know where the logs agree. It sends one append at a time until one is accepted. */
    PROBE,
    /** The logs agree. The leader sends appends without waiting for the responses. */
    REPLICATE,
    /** A snapshot is being sent, and nothing else. */
    SNAPSHOT
}
