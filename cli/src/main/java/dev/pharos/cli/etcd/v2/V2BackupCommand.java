package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.recovery.datadir.DataDirCopy;
import dev.pharos.recovery.datadir.DataDirCopy.Location;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.FileErrorText;
import java.io.UncheckedIOException;

/** The v2 command {@code backup}: copies the data directory of a member, which may be a running Pharos. */
final class V2BackupCommand {
    private V2BackupCommand() {}

    static void run(V2Context context) {
        ParsedArguments arguments = context.arguments();
        Location from = location(arguments, "data-dir", "wal-dir");
        Location to = location(arguments, "backup-dir", "backup-wal-dir");
        try {
            DataDirCopy.runEvenIfLive(from, to, context.command().progress());
        } catch (UncheckedIOException failure) {
            throw ExitException.error(FileErrorText.of(failure));
        }
    }

    private static Location location(ParsedArguments arguments, String dataDir, String walDir) {
        String directory = arguments
                .optionalString(dataDir)
                .orElseThrow(() -> ExitException.error("backup needs a directory in --" + dataDir));
        return new Location(
                RawProcessArguments.path(directory),
                arguments.optionalString(walDir).map(RawProcessArguments::path));
    }
}
