package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.runtime.process.ExitException;
import java.util.List;

/** Parses the arguments of member commands. */
final class MemberArguments {
    private MemberArguments() {}

    /**
     * The member id in the only argument.
     *
     * @throws ExitException if it isn't a member id; with this message if there isn't exactly one argument
     */
    static long memberId(List<String> positional, String message) {
        if (positional.size() != 1) {
            throw ExitException.badArguments(message);
        }
        try {
            return GoNumberParser.parseUint(positional.get(0), 16);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments("bad member ID arg (" + wrong.getMessage() + "), expecting ID in Hex");
        }
    }
}
