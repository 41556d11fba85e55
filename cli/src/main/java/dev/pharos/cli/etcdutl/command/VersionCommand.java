package dev.pharos.cli.etcdutl.command;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.ParsedArguments;
import dev.pharos.cli.etcdutl.console.ToolContext;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.wire.BuildInfo;

/** {@code version}: prints the release of etcd whose behaviour this is. */
final class VersionCommand implements EtcdutlCommand {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("version", "[flags]", "Prints the version of etcdutl");
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        String release = EtcdVersions.SERVER;
        String api = release.substring(0, release.lastIndexOf('.'));
        context.out()
                .print("etcdutl version: " + release + "\nAPI version: " + api + "\n"
                        + BuildInfo.current().line() + "\n");
    }
}
