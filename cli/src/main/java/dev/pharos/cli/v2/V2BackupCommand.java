package dev.pharos.cli.v2;

import dev.pharos.cli.arguments.ParsedArguments;
import dev.pharos.cli.etcdutl.console.FileErrorText;
import dev.pharos.cli.etcdutl.datadir.DataDirCopy;
import dev.pharos.cli.etcdutl.datadir.DataDirCopy.Location;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RawProcessArguments;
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
