package dev.pharos.server.cluster.peer;

/** The source and the sink of snapshot transfers. */
public record SnapshotTransferPorts(SnapshotSource source, SnapshotSink sink) {}
