package dev.pharos.cli.etcd.commands;

import dev.pharos.runtime.process.ExitException;
import java.util.List;

/** Checks the arguments of commands for users and roles. */
final class UserArguments {
    private UserArguments() {}

    /** @throws ExitException with this message unless there are exactly {@code count} arguments */
    static List<String> requireCount(int count, List<String> positional, String message) {
        if (positional.size() != count) {
            throw ExitException.badArguments(message);
        }
        return positional;
    }
}
