package dev.pharos.server.process.telemetry;

import dev.pharos.kvstore.activestore.ActiveStore.SnapshotInstallListener;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.server.observation.log.LogEntry;
import dev.pharos.server.observation.log.ServerLog;

/** Logs the start and the end of a snapshot installation, with etcd's messages. */
public record SnapshotInstallLog(ServerLog log) implements SnapshotInstallListener {
    @Override
    public void started(Snapshot snapshot, long appliedIndex) {
        logEntry("applying snapshot", snapshot)
                .with("current-applied-index", appliedIndex)
                .write();
    }

    @Override
    public void completed(Snapshot snapshot) {
        logEntry("applied snapshot", snapshot).write();
    }

    private LogEntry logEntry(String message, Snapshot snapshot) {
        return log.info(message)
                .with("snapshot-index", snapshot.at().index())
                .with("snapshot-term", snapshot.at().term());
    }
}
