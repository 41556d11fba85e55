package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.runtime.process.ExitException;
import java.util.List;

/** Parses the key arguments and flags of a permission. */
final class PermissionKeyArguments {
    static final List<Flag> FLAGS = List.of(
            Flag.bool("from-key", "apply to all keys greater than or equal to the given key, in byte order"),
            Flag.bool("prefix", "apply to all keys with the given prefix"));

    private PermissionKeyArguments() {}

    /**
     * @param positional a key, and optionally the end of a range
     * @throws ExitException if the flags contradict these arguments
     */
    static RawKeyRange parse(ParsedArguments arguments, List<String> positional) {
        boolean prefix = arguments.isTrue("prefix");
        boolean fromKey = arguments.isTrue("from-key");
        String key = positional.get(0);
        if (positional.size() == 1 || key.isEmpty()) {
            if (prefix && fromKey) {
                throw ExitException.badArguments("--from-key and --prefix flags are mutually exclusive");
            }
            if (prefix) {
                return KeyRangeArguments.prefix(key);
            }
            return fromKey ? KeyRangeArguments.fromKey(key) : KeyRangeArguments.of(key.isEmpty() ? "\0" : key, "");
        }
        if (prefix || fromKey) {
            throw ExitException.badArguments(
                    "unexpected endkey argument with --" + (prefix ? "prefix" : "from-key") + " flag");
        }
        return KeyRangeArguments.of(key, positional.get(1));
    }
}
