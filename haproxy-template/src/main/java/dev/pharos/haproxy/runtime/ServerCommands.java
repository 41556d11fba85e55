package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ServerLine;
import dev.pharos.haproxy.config.ServerLineOptions;
import dev.pharos.haproxy.runtime.RuntimeCommand.ExpectedResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Creates the commands that change a server of HAProxy from one configuration to another. */
final class ServerCommands {
    /**
     * Options that are left out of {@code add server}: they matter only for name resolution, or have their own command.
     */
    static final Set<String> NEEDLESS =
            Set.of("disabled", "init-addr", "resolvers", "resolve-net", "resolve-opts", "resolve-prefer");

    private final String server;
    private final List<RuntimeCommand> commands = new ArrayList<>();

    private ServerCommands(String server) {
        this.server = server;
    }

    /** Takes a server out of service: it gets no new sessions, and the existing ones continue. */
    static RuntimeCommand maintenance(String server) {
        return new RuntimeCommand("set server " + server + " state maint", ExpectedResponse.EMPTY);
    }

    static RuntimeCommand drain(String server) {
        return new RuntimeCommand("set server " + server + " weight 0", ExpectedResponse.EMPTY);
    }

    static RuntimeCommand delete(String server) {
        return new RuntimeCommand("del server " + server, ExpectedResponse.DELETED);
    }

    static RuntimeCommand cutOff(String server) {
        return new RuntimeCommand("shutdown sessions server " + server, ExpectedResponse.ANY);
    }

    /** Adds a server. HAProxy creates it in maintenance and without health checks, so both are changed afterwards. */
    static List<RuntimeCommand> add(String server, ServerLine line) {
        ServerCommands add = new ServerCommands(server);
        add.addCommand(
                "add server " + server + " " + line.address() + " "
                        + String.join(" ", line.options().without(NEEDLESS)) + defaults(line.options()),
                ExpectedResponse.REGISTERED);
        if (line.options().has("check")) {
            add.addCommand("enable health " + server, ExpectedResponse.EMPTY);
        }
        if (line.options().has("agent-check")) {
            add.addCommand("enable agent " + server, ExpectedResponse.EMPTY);
        }
        if (!line.isDisabled()) {
            add.addCommand("enable server " + server, ExpectedResponse.EMPTY);
        }
        return add.commands;
    }

    /**
     * Sets the defaults of configured servers, which keep idle connections for reuse and tolerate ten errors. Up to
     * 2.6.16, dynamic servers don't have them (fixed in HAProxy by 8a31783b647f).
     */
    private static String defaults(ServerLineOptions options) {
        return (options.has("pool-max-conn") ? "" : " pool-max-conn -1")
                + (options.has("pool-purge-delay") ? "" : " pool-purge-delay 5s")
                + (options.has("observe") && !options.has("error-limit") ? " error-limit 10" : "");
    }

    /**
     * Changes a server. Maintenance starts before the other changes and ends after them, so that no request goes to a
     * server that is only partly changed.
     */
    static List<RuntimeCommand> change(String server, ServerLine before, ServerLine after) {
        ServerCommands change = new ServerCommands(server);
        if (after.isDisabled() && !before.isDisabled()) {
            change.commands.add(maintenance(server));
        }
        if (!after.address().equals(before.address())) {
            change.move(before, after);
        }
        if (!after.weight().equals(before.weight())) {
            change.set("weight " + after.weight());
        }
        String max = after.options().value("maxconn").orElse("0");
        if (!max.equals(before.options().value("maxconn").orElse("0"))) {
            change.addCommand("set maxconn server " + server + " " + max, ExpectedResponse.EMPTY);
        }
        // A server with weight 0 in the configuration is drained, and stays so even if its weight changes.
        if (!after.isDisabled() && (before.isDisabled() || before.weight().equals("0"))) {
            change.set("state ready");
        }
        return change.commands;
    }

    /** Changes the address. The result of earlier health checks doesn't apply to the new one. */
    private void move(ServerLine before, ServerLine after) {
        addCommand(
                "set server " + server + " addr " + after.address().host() + " port "
                        + after.address().port(),
                ExpectedResponse.ADDRESSED);
        if (after.options().has("check") && !before.isDisabled() && !after.isDisabled()) {
            set("health up");
        }
    }

    private void set(String what) {
        addCommand("set server " + server + " " + what, ExpectedResponse.EMPTY);
    }

    private void addCommand(String text, ExpectedResponse expected) {
        commands.add(new RuntimeCommand(text, expected));
    }
}
