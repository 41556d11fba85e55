package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.Flag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The help pages of {@code etcdutl}, to the letter those of etcd's tool. */
final class EtcdutlHelp {
    private static final int MIN_NAME_WIDTH = 11;

    private EtcdutlHelp() {}

    /** The flag {@code --help} of a command, a group, or with an empty path of the program. */
    static Flag helpFlag(String path) {
        String name = path.isEmpty() ? EtcdutlCommands.PROGRAM : path.substring(path.lastIndexOf(' ') + 1);
        return Flag.bool("help", "help for " + name).withShorthand('h');
    }

    /** The page of a command, a group, or with an empty path of the program; empty if there is none with this path. */
    static Optional<String> page(String path) {
        if (!path.isEmpty() && !EtcdutlCommands.exists(path)) {
            return Optional.empty();
        }
        Optional<EtcdutlCommand> command = EtcdutlCommands.find(path);
        String name = EtcdutlCommands.join(EtcdutlCommands.PROGRAM, path);
        List<Flag> flags = new ArrayList<>();
        command.ifPresent(found -> flags.addAll(found.syntax().flags()));
        flags.add(helpFlag(path));
        if (path.isEmpty()) {
            flags.addAll(EtcdutlCommands.GLOBAL_FLAGS);
        }
        flags.sort(Comparator.comparing(Flag::name));
        StringBuilder page = new StringBuilder("Usage:\n  " + name + " ");
        page.append(command.map(found -> found.syntax().arguments()).orElse("[command]"));
        page.append('\n').append(command.isPresent() ? "" : subcommands(path));
        page.append("\nFlags:\n").append(Flag.help(flags));
        if (!path.isEmpty()) {
            page.append("\nGlobal Flags:\n").append(Flag.help(EtcdutlCommands.GLOBAL_FLAGS));
        }
        if (command.isEmpty()) {
            page.append("\nUse \"" + name + " [command] --help\" for more information about a command.\n");
        }
        return Optional.of(page.toString());
    }

    private static String subcommands(String group) {
        StringBuilder lines = new StringBuilder("\nAvailable Commands:\n");
        for (String name : EtcdutlCommands.FINDER.subcommands(group)) {
            String summary = EtcdutlCommands.summary(EtcdutlCommands.join(group, name));
            lines.append("  ").append(name).append(" ".repeat(MIN_NAME_WIDTH - name.length()));
            lines.append(' ').append(summary).append('\n');
        }
        return lines.toString();
    }
}
