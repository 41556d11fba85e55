package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.recovery.datadir.HashKvReader;
import java.nio.file.Path;

/** {@code hashkv}: prints the hash of the key-value history in a database file. */
final class HashKvCommand implements EtcdutlCommand {
    private static final String REVISION = "rev";

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "hashkv",
                "<filename> [flags]",
                "Prints the KV history hash of a given file",
                Flag.integer(REVISION, "0", "maximum revision to hash (default: latest revision)"));
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        arguments.requirePositional(1);
        EtcdutlFormat format = EtcdutlFormat.named(arguments.string(EtcdutlCommands.WRITE_OUT));
        Path file = ToolContext.path(arguments.positional().get(0));
        context.out().print(format.hash(HashKvReader.read(file, arguments.integer(REVISION))));
    }
}
