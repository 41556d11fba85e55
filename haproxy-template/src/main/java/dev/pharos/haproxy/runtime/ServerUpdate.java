package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ServerChange;
import java.util.List;

/**
 * A change of one server, with the commands that apply it without a reload.
 *
 * @param commands the commands; a removed server only goes into maintenance, and is deleted later when it is idle
 */
public record ServerUpdate(ServerChange change, List<RuntimeCommand> commands) {
    public ServerUpdate {
        commands = List.copyOf(commands);
    }

    @Override
    public String toString() {
        return change.toString();
    }
}
