package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.runtime.ExitException;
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
