package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ParsedArguments;
import java.util.Optional;

/** {@code help}: prints the help page of a command. */
final class HelpCommand implements EtcdutlCommand {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("help", "[command] [flags]", "Help about any command");
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        Optional<String> page = EtcdutlHelp.page(String.join(" ", arguments.positional()));
        page.ifPresent(context.out()::print);
        if (page.isEmpty()) {
            context.err()
                    .print("Unknown help topic [`" + String.join("` `", arguments.positional()) + "`]\n"
                            + EtcdutlHelp.page("").orElse(""));
        }
    }
}
