package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.recovery.datadir.DataDirCopy;
import dev.pharos.recovery.datadir.DataDirCopy.Location;
import dev.pharos.recovery.datadir.ToolLog.Fields;
import dev.pharos.runtime.process.ExitException;

/** {@code backup}: copies the data directory of a stopped member. */
final class BackupCommand implements EtcdutlCommand {
    private static final String DATA_DIR = "data-dir";
    private static final String WAL_DIR = "wal-dir";
    private static final String BACKUP_DIR = "backup-dir";
    private static final String BACKUP_WAL_DIR = "backup-wal-dir";
    private static final String WITH_V3 = "with-v3";

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "backup",
                "[flags]",
                "[legacy] offline backup of etcd directory",
                Flag.string(DATA_DIR, "", "Path to the etcd data dir"),
                Flag.string(WAL_DIR, "", "Path to the etcd wal dir"),
                Flag.string(BACKUP_DIR, "", "Path to the backup dir"),
                Flag.string(BACKUP_WAL_DIR, "", "Path to the backup wal dir"),
                Flag.bool(WITH_V3, "Backup v3 backend data; it cannot be left out")
                        .withDefault("true"));
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        arguments.requireFlags(DATA_DIR, BACKUP_DIR);
        if (!arguments.isTrue(WITH_V3)) {
            throw ExitException.badArguments("--with-v3=false is not supported since etcd v3.6");
        }
        Location from = location(arguments, DATA_DIR, WAL_DIR);
        Location to = location(arguments, BACKUP_DIR, BACKUP_WAL_DIR);
        DataDirCopy.run(from, to, context.progress());
        Fields fields = new Fields().with(DATA_DIR, from.dataDir()).with(BACKUP_DIR, to.dataDir());
        context.log().info("etcdutl/backup", "copied member", fields);
    }

    private static Location location(ParsedArguments arguments, String dataDir, String walDir) {
        return new Location(
                ToolContext.path(arguments.string(dataDir)),
                arguments.optionalString(walDir).map(ToolContext::path));
    }
}
