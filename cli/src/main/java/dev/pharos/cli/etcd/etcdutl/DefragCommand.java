package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.recovery.datadir.OfflineDefragmentation;

/** {@code defrag}: defragments the storage of a stopped member. */
final class DefragCommand implements EtcdutlCommand {
    private static final String DATA_DIR = "data-dir";

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "defrag",
                "[flags]",
                "Defragments the storage of the etcd",
                Flag.string(DATA_DIR, "", "Required. Defragments a data directory not in use by etcd."));
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        arguments.requireFlags(DATA_DIR);
        OfflineDefragmentation.run(ToolContext.path(arguments.string(DATA_DIR)), context.log(), context.progress());
    }
}
