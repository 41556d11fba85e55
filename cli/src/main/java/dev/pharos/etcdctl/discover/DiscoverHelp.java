package dev.pharos.etcdctl.discover;

import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.arguments.Flag;
import dev.pharos.etcdctl.arguments.FlagHelp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The help pages of {@code pharos-discover}. */
final class DiscoverHelp {
    private static final int NAME_WIDTH = 12;

    private DiscoverHelp() {}

    /** The page of the program: all commands and their common flags. */
    static String root() {
        StringBuilder page = new StringBuilder("Shows and manages the services in a registry.\n\nUsage:\n  "
                + DiscoverProgram.NAME + " COMMAND [flags]\n\nCommands:\n");
        for (String name : DiscoverCommands.NAMES) {
            page.append("  ").append(name).append(" ".repeat(NAME_WIDTH - name.length()));
            page.append(DiscoverCommands.named(name).syntax().summary()).append('\n');
        }
        return page.append("\nFlags of all commands; environment variables such as ETCDCTL_ENDPOINTS set them, too:\n")
                .append(FlagHelp.of(DiscoverCommands.COMMON_FLAGS))
                .toString();
    }

    /** The page of one command. */
    static String command(CommandSyntax syntax) {
        List<Flag> flags = new ArrayList<>(syntax.flags());
        flags.add(DiscoverCommands.HELP);
        flags.sort(Comparator.comparing(Flag::name));
        return syntax.summary() + "\n\nUsage:\n  " + DiscoverProgram.NAME + " " + syntax.path() + " "
                + syntax.arguments() + " [flags]\n\nFlags:\n" + FlagHelp.of(flags) + "\nRun '" + DiscoverProgram.NAME
                + " --help' for the flags of all commands.\n";
    }
}
