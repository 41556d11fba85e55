package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The commands and flags of the v2 command line, and the help pages that are made from them. */
final class V2Syntax {
    static final String DEFAULT_ENDPOINTS = "http://127.0.0.1:2379,http://127.0.0.1:4001";

    static final List<Flag> GLOBAL_FLAGS = List.of(
            Flag.string("ca-file", "", "verify server certificates with the CA bundle in this file"),
            Flag.string("cert-file", "", "present the client certificate in this file"),
            Flag.bool("debug", "show the endpoints, and each request as a curl command"),
            Flag.string("discovery-srv", "", "find the members in the SRV records of this domain")
                    .withShorthand('D'),
            Flag.string("endpoint", "", "older name for --endpoints"),
            Flag.string("endpoints", DEFAULT_ENDPOINTS, "URLs of members, separated by commas"),
            Flag.HELP,
            Flag.bool("insecure-discovery", "also use SRV records of members without TLS"),
            Flag.string("key-file", "", "the private key of --cert-file"),
            Flag.bool("no-sync", "use the endpoints as they are, not the URLs that the members publish"),
            Flag.string("output", "simple", "the format of keys: simple, extended or json")
                    .withShorthand('o'),
            Flag.string("peers", "", "older name for --endpoints").withShorthand('C'),
            Flag.duration("timeout", "2s", "timeout for each member"),
            Flag.duration("total-timeout", "5s", "timeout for the whole request, except for watches"),
            Flag.string("username", "", "name[:password]; prompts if no password is given")
                    .withShorthand('u'),
            Flag.bool("version", "print the version").withShorthand('v'));

    private static final Flag TTL = Flag.integer("ttl", "0", "time to live in seconds");
    private static final Flag SORT = Flag.bool("sort", "sort the keys of each directory");
    private static final Flag QUORUM = Flag.bool("quorum", "read through a quorum, so that the result is never stale")
            .withShorthand('q');
    private static final Flag RECURSIVE =
            Flag.bool("recursive", "include everything below the directory").withShorthand('r');
    private static final Flag AFTER_INDEX = Flag.integer("after-index", "0", "begin with the changes after this index");
    private static final Flag FOREVER =
            Flag.bool("forever", "continue until you press Ctrl-C").withShorthand('f');
    private static final Flag ROLES = Flag.strings("roles", "", "the names of the roles");
    private static final List<Flag> PERMISSION = List.of(
            Flag.string("path", "", "a key, or a prefix that ends with *"),
            Flag.bool("read", "the permission to read"),
            Flag.bool("write", "the permission to write"),
            Flag.bool("readwrite", "both permissions"),
            Flag.bool("rw", "short for --readwrite"));

    static final List<CommandSyntax> COMMANDS = List.of(
            new CommandSyntax(
                    "set",
                    "KEY [VALUE]",
                    "Creates or replaces a key; without a value, reads it from standard input",
                    TTL,
                    Flag.string("swap-with-value", "", "only if the key has this value"),
                    Flag.integer("swap-with-index", "0", "only if the key was last changed at this index")),
            new CommandSyntax("get", "KEY", "Prints the value of a key", SORT, QUORUM),
            new CommandSyntax("update", "KEY [VALUE]", "Updates an existing key", TTL),
            new CommandSyntax(
                    "mk",
                    "KEY [VALUE]",
                    "Creates a key that does not exist yet",
                    TTL,
                    Flag.bool("in-order", "treat KEY as a directory, and add a key with an ascending name to it")),
            new CommandSyntax(
                    "rm",
                    "KEY",
                    "Removes a key or a directory",
                    Flag.bool("dir", "also remove an empty directory"),
                    RECURSIVE,
                    Flag.string("with-value", "", "only if the key has this value"),
                    Flag.integer("with-index", "0", "only if the key was last changed at this index")),
            new CommandSyntax("mkdir", "DIRECTORY", "Creates a directory that does not exist yet", TTL),
            new CommandSyntax("setdir", "DIRECTORY", "Creates a directory, even in place of a key", TTL),
            new CommandSyntax("updatedir", "DIRECTORY", "Sets or removes the TTL of a directory", TTL),
            new CommandSyntax("rmdir", "DIRECTORY", "Removes an empty directory or a key"),
            new CommandSyntax(
                    "ls",
                    "[DIRECTORY]",
                    "Lists a directory, by default the root",
                    SORT,
                    RECURSIVE,
                    Flag.bool("slash", "end the names of directories with a slash")
                            .withShorthand('p'),
                    QUORUM),
            new CommandSyntax("watch", "KEY", "Prints the next change of a key", FOREVER, AFTER_INDEX, RECURSIVE),
            new CommandSyntax(
                    "exec-watch",
                    "KEY -- COMMAND [ARGUMENT...]",
                    "Runs a command for each change, and passes the change in ETCD_WATCH_* variables",
                    AFTER_INDEX,
                    RECURSIVE),
            new CommandSyntax(
                    "backup",
                    "",
                    "Copies the data directory of a member",
                    Flag.string("data-dir", "", "the data directory of the member"),
                    Flag.string("wal-dir", "", "the WAL directory of the member, if it is separate"),
                    Flag.string("backup-dir", "", "the directory for the copy"),
                    Flag.string("backup-wal-dir", "", "a separate WAL directory for the copy"),
                    Flag.bool("with-v3", "has no effect: the copy always includes the v3 keys")),
            new CommandSyntax(
                    "import",
                    "",
                    "Writes the keys of a snapshot of etcd 0.4 to the cluster",
                    Flag.string("snap", "", "the file with the snapshot"),
                    Flag.strings("hidden", "", "hidden keys or directories to import as well"),
                    Flag.integer("clients", "10", "number of concurrent writes").withShorthand('c')),
            new CommandSyntax("cluster-health", "", "Checks the health of every member", FOREVER),
            new CommandSyntax("member list", "", "Lists the members"),
            new CommandSyntax("member add", "NAME PEER_URL", "Adds a member, and prints its startup settings"),
            new CommandSyntax("member remove", "ID", "Removes a member"),
            new CommandSyntax("member update", "ID PEER_URLS", "Changes the peer URLs of a member"),
            new CommandSyntax("auth enable", "", "Enables authentication; the user root must exist"),
            new CommandSyntax("auth disable", "", "Disables authentication"),
            new CommandSyntax("user add", "NAME[:PASSWORD]", "Creates a user"),
            new CommandSyntax("user get", "NAME", "Prints the roles of a user"),
            new CommandSyntax("user list", "", "Lists the users"),
            new CommandSyntax("user remove", "NAME", "Removes a user"),
            new CommandSyntax("user grant", "NAME", "Grants roles to a user", ROLES),
            new CommandSyntax("user revoke", "NAME", "Revokes roles from a user", ROLES),
            new CommandSyntax("user passwd", "NAME", "Asks for a new password and sets it"),
            new CommandSyntax("role add", "NAME", "Creates a role"),
            new CommandSyntax("role get", "NAME", "Prints the permissions of a role"),
            new CommandSyntax("role list", "", "Lists the roles"),
            new CommandSyntax("role remove", "NAME", "Removes a role"),
            new CommandSyntax("role grant", "NAME", "Grants a permission to a role", PERMISSION),
            new CommandSyntax("role revoke", "NAME", "Revokes a permission from a role", PERMISSION));

    private V2Syntax() {}

    static Optional<CommandSyntax> command(String path) {
        for (CommandSyntax command : COMMANDS) {
            if (command.path().equals(path)) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    /** The commands of a group, or with an empty path all commands; none if the path is no group. */
    static List<CommandSyntax> group(String path) {
        List<CommandSyntax> commands = new ArrayList<>();
        for (CommandSyntax command : COMMANDS) {
            if (path.isEmpty() || command.path().startsWith(path + " ")) {
                commands.add(command);
            }
        }
        return commands;
    }

    /** The help page of a command, a group or, with an empty path, the program. */
    static String page(String path) {
        Optional<CommandSyntax> command = command(path);
        if (command.isPresent()) {
            return commandPage(command.get());
        }
        StringBuilder page = new StringBuilder("A command line client for the v2 API of Pharos and etcd.\n");
        page.append("\nUsage:\n  etcdctlv2 [global flags] COMMAND [flags] [arguments]\n");
        page.append("  ETCDCTL_API=2 etcdctl [global flags] COMMAND [flags] [arguments]\n\nCommands:\n");
        List<CommandSyntax> commands = group(path);
        int width =
                commands.stream().mapToInt(each -> each.path().length()).max().orElse(0);
        for (CommandSyntax each : commands) {
            page.append("  ")
                    .append(each.path())
                    .append(" ".repeat(width - each.path().length() + 2));
            page.append(each.summary()).append('\n');
        }
        page.append("\nGlobal flags:\n").append(Flag.help(GLOBAL_FLAGS));
        return page.append("\nUse \"etcdctlv2 COMMAND --help\" for the flags of a command.\n")
                .toString();
    }

    private static String commandPage(CommandSyntax command) {
        String flags = command.flags().isEmpty() ? "" : " [flags]";
        String usage = "etcdctlv2 " + command.path() + flags + " " + command.arguments();
        return command.summary() + "\n\nUsage:\n  " + usage.strip() + "\n"
                + (flags.isEmpty() ? "" : "\nFlags:\n" + Flag.help(command.flags()))
                + "\nUse \"etcdctlv2 --help\" for the flags of all commands.\n";
    }
}
