package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.runtime.process.BuildInfo;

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
