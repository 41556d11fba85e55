package dev.pharos.cli.etcd;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.BuildInfo;

/** {@code version}: prints the release of etcd whose behaviour this is. */
final class EtcdctlVersionCommand implements Command {
    private static final String RELEASE = "3.6.6";

    private static final String API = "3.6";

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("version", "", "Prints the version of etcdctl");
    }

    @Override
    public void run(RunningCommand command) {
        command.out()
                .line("etcdctl version: " + RELEASE)
                .line("API version: " + API)
                .line(BuildInfo.current().line());
    }
}
