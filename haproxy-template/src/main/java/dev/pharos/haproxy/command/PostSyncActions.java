package dev.pharos.haproxy.command;

import dev.pharos.haproxy.files.StateFolder;
import dev.pharos.haproxy.status.StatusReport;
import dev.pharos.haproxy.sync.SyncStatus.LastChange;
import dev.pharos.haproxy.sync.SyncStatus.Problem;
import dev.pharos.haproxy.sync.Synchronizer.RoundResult;
import dev.pharos.runtime.process.Systemd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The actions after a round: it writes the status file, starts the hook and notifies systemd. Errors here have no
 * effect on the synchronization.
 */
final class PostSyncActions {
    private static final System.Logger LOG = System.getLogger(PostSyncActions.class.getName());

    private final Path file;
    private final Supplier<StatusReport> reports;
    private final Optional<HookRunner> hook;
    private boolean isReady;
    private long known;
    private boolean isSilent;

    PostSyncActions(StateFolder state, Supplier<StatusReport> reports, Optional<HookRunner> hook) {
        this.file = state.status();
        this.reports = reports;
        this.hook = hook;
    }

    void take(RoundResult result) {
        StatusReport report = reports.get();
        write(report);
        logRegistryState(report.silence());
        long newest = report.state().last().map(LastChange::generation).orElse(0L);
        if (newest != known) {
            hook.ifPresent(HookRunner::signal);
            known = newest;
        }
        if (result == RoundResult.WELL && !isReady) {
            isReady = true;
            Systemd.notifyReady();
        }
    }

    private void logRegistryState(Optional<Problem> silence) {
        if (silence.isPresent() && !isSilent) {
            LOG.log(System.Logger.Level.WARNING, silence.get().text());
        } else if (silence.isEmpty() && isSilent) {
            LOG.log(System.Logger.Level.INFO, "the registry answers again");
        }
        isSilent = silence.isPresent();
    }

    private void write(StatusReport report) {
        Path aside = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.writeString(aside, report.json());
            Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.DEBUG, "no report on disk: {0}", failure.toString());
        }
    }
}
