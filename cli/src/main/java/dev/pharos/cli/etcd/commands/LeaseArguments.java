package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.runtime.process.ExitException;
import java.util.List;

/** Parses the arguments of lease commands. */
final class LeaseArguments {
    private LeaseArguments() {}

    /**
     * The lease id in the only argument.
     *
     * @throws ExitException if it isn't a lease id; with this message if there isn't exactly one argument
     */
    static long leaseId(List<String> positional, String message) {
        if (positional.size() != 1) {
            throw ExitException.badArguments(message);
        }
        try {
            return GoNumberParser.parseInt(positional.get(0), 16);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments("bad lease ID arg (" + wrong.getMessage() + "), expecting ID in Hex");
        }
    }

    /** @throws ExitException if the TTL isn't a number */
    static long ttlSeconds(String word) {
        try {
            return GoNumberParser.parseInt(word, 10);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments("bad TTL (" + wrong.getMessage() + ")");
        }
    }
}
