package dev.pharos.cli.pharos.services;

import dev.pharos.runtime.process.ExitException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses arguments of the form {@code name=value}. */
final class NameValueArguments {
    private NameValueArguments() {}

    /**
     * Parses the arguments and keeps their order.
     *
     * @param what describes an argument in errors, such as {@code "a port"}
     * @throws ExitException if an argument lacks the name or the equals sign
     */
    static Map<String, String> parse(List<String> arguments, String what) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String argument : arguments) {
            int equalsIndex = argument.indexOf('=');
            if (equalsIndex <= 0) {
                throw ExitException.badArguments(what + " must have the form NAME=VALUE: " + argument);
            }
            pairs.put(argument.substring(0, equalsIndex), argument.substring(equalsIndex + 1));
        }
        return pairs;
    }
}
