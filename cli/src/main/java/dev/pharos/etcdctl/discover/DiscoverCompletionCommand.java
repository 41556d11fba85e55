package dev.pharos.etcdctl.discover;

import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.arguments.Flag;
import dev.pharos.etcdctl.completion.CompletionNode;
import dev.pharos.etcdctl.completion.CompletionNode.Choice;
import dev.pharos.etcdctl.completion.ShellCompletion;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.ExitException;
import dev.pharos.etcdctl.runtime.RunningCommand;
import java.util.ArrayList;
import java.util.List;

/** {@code completion}: prints a completion script for a shell. */
final class DiscoverCompletionCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "completion", String.join("|", ShellCompletion.SHELLS), "Prints a completion script for a shell");
    }

    @Override
    public void run(RunningCommand command) {
        List<String> shells = command.positional();
        if (shells.size() != 1 || !ShellCompletion.SHELLS.contains(shells.get(0))) {
            throw ExitException.badArguments("specify one shell: " + String.join(", ", ShellCompletion.SHELLS));
        }
        command.out().print(completion().script(shells.get(0)));
    }

    private static ShellCompletion completion() {
        List<Choice> names = new ArrayList<>();
        List<CompletionNode> commands = new ArrayList<>();
        for (String name : DiscoverCommands.NAMES) {
            CommandSyntax syntax = DiscoverCommands.named(name).syntax();
            names.add(new Choice(name, syntax.summary()));
            commands.add(new CompletionNode(List.of(DiscoverProgram.NAME, name), List.of(), choices(syntax.flags())));
        }
        List<CompletionNode> nodes = new ArrayList<>();
        nodes.add(new CompletionNode(List.of(DiscoverProgram.NAME), names, List.of()));
        nodes.addAll(commands);
        return new ShellCompletion(DiscoverProgram.NAME, nodes, choices(DiscoverCommands.COMMON_FLAGS));
    }

    private static List<Choice> choices(List<Flag> flags) {
        return flags.stream()
                .map(flag -> new Choice("--" + flag.name(), flag.description()))
                .toList();
    }
}
