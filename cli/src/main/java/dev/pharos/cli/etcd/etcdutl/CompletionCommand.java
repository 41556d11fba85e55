package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CompletionNode;
import dev.pharos.cli.frame.CompletionNode.Choice;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.ShellCompletion;
import dev.pharos.cli.frame.UsageException;
import dev.pharos.runtime.text.GoStringLiterals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code completion}: prints a completion script for a shell. */
final class CompletionCommand implements EtcdutlCommand {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "completion", "[" + String.join("|", ShellCompletion.SHELLS) + "]", "Generate completion script");
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        arguments.requirePositional(1);
        String shell = arguments.positional().get(0);
        if (!ShellCompletion.SHELLS.contains(shell)) {
            throw new UsageException("invalid argument " + GoStringLiterals.quote(shell) + " for \"etcdutl completion\"");
        }
        List<CompletionNode> nodes = new ArrayList<>();
        addNode("", nodes);
        List<Choice> commonFlags = new ArrayList<>(choices(EtcdutlCommands.GLOBAL_FLAGS));
        commonFlags.add(new Choice("--help", "help for a command"));
        context.out().print(new ShellCompletion(EtcdutlCommands.PROGRAM, nodes, commonFlags).script(shell));
    }

    /** Adds a command, or a group with its commands. */
    private static void addNode(String path, List<CompletionNode> nodes) {
        Optional<EtcdutlCommand> command = EtcdutlCommands.find(path);
        List<String> subcommands = command.isPresent() ? List.of() : EtcdutlCommands.FINDER.subcommands(path);
        List<Choice> nextArguments = new ArrayList<>();
        for (String name : subcommands) {
            String summary = EtcdutlCommands.summary(EtcdutlCommands.join(path, name));
            nextArguments.add(new Choice(name, summary));
        }
        if (path.equals("completion")) {
            ShellCompletion.SHELLS.forEach(shell -> nextArguments.add(new Choice(shell, "")));
        }
        List<Flag> flags = command.map(found -> found.syntax().flags()).orElse(List.of());
        List<String> names =
                List.of(EtcdutlCommands.join(EtcdutlCommands.PROGRAM, path).split(" ", -1));
        nodes.add(new CompletionNode(names, nextArguments, choices(flags)));
        subcommands.forEach(name -> addNode(EtcdutlCommands.join(path, name), nodes));
    }

    private static List<Choice> choices(List<Flag> flags) {
        return flags.stream()
                .map(flag -> new Choice("--" + flag.name(), flag.description()))
                .toList();
    }
}
