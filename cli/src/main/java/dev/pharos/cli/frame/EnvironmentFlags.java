package dev.pharos.cli.frame;

import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads common flags from the environment variables {@code ETCDCTL_*}. */
final class EnvironmentFlags {
    private static final String CALLER = "flags/flag.go";
    private static final String CONFLICT = "conflicting environment variable is shadowed by corresponding"
            + " command-line flag (either unset environment variable or disable flag))";

    private EnvironmentFlags() {}

    /**
     * Adds the values of environment variables to the arguments, and prints warnings about unknown variables.
     *
     * @throws ExitException if both a flag and its variable are set
     */
    static ParsedArguments apply(ParsedArguments arguments, Map<String, String> environment, OutputBuffer err) {
        Map<String, String> values = new HashMap<>();
        Set<String> known = new HashSet<>(Set.of(CommonFlags.API_VARIABLE));
        for (Flag flag : CommonFlags.FLAGS) {
            String variable = CommonFlags.variable(flag.name());
            String value = environment.getOrDefault(variable, "");
            known.add(variable);
            if (value.isEmpty()) {
                continue;
            }
            if (arguments.isSet(flag.name())) {
                err.line(LogLine.of("fatal", CALLER, CONFLICT)
                        .with("environment-variable", variable)
                        .toString());
                err.line("Hint: put " + variable + "=VALUE in front of the command instead of --" + flag.name());
                throw ExitException.silent(ExitCode.ERROR.number());
            }
            if (ConnectionFlags.contradicts(flag.name(), arguments.values())) {
                continue;
            }
            try {
                flag.check(value);
                values.put(flag.name(), value);
            } catch (UsageException wrong) {
                // etcdctl silently ignores invalid values. This program ignores them, too, but prints a warning.
                err.line(LogLine.of("warn", CALLER, wrong.text())
                        .with("environment-variable", variable + "=" + value)
                        .toString());
            }
        }
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            if (CommonFlags.isVariable(variable.getKey()) && !known.contains(variable.getKey())) {
                err.line(LogLine.of("warn", CALLER, "unrecognized environment variable")
                        .with("environment-variable", variable.getKey() + "=" + variable.getValue())
                        .toString());
            }
        }
        return arguments.withFallbacks(values);
    }
}
