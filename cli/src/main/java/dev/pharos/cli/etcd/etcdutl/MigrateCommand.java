package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.recovery.datadir.StorageMigration;
import dev.pharos.recovery.datadir.StorageMigration.Force;

/** {@code migrate}: converts the data directory of a stopped etcd for another release. */
final class MigrateCommand implements EtcdutlCommand {
    private static final String DATA_DIR = "data-dir";
    private static final String TARGET = "target-version";
    private static final String FORCE = "force";

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "migrate",
                "[flags]",
                "Migrates schema of etcd data dir files to make them compatible with different etcd version",
                Flag.string(DATA_DIR, "", "Path to the etcd data dir"),
                Flag.string(
                        TARGET,
                        "",
                        "Target etcd version to migrate contents of data dir. Minimal value 3.5. Format \"X.Y\""
                                + " for example 3.6."),
                Flag.bool(FORCE, "Ignore migration failure and forcefully override storage version. Not recommended."));
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        arguments.requireFlags(DATA_DIR, TARGET);
        StorageMigration.run(
                ToolContext.path(arguments.string(DATA_DIR)),
                arguments.string(TARGET),
                arguments.isTrue(FORCE) ? Force.IF_REFUSED : Force.NEVER, context.log(), context.progress());
    }
}
