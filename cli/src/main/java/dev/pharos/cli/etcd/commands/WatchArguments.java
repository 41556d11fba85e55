package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Parses the arguments of a watch, and the environment variables for its key. */
final class WatchArguments {
    static final String KEY_VARIABLE = "ETCDCTL_WATCH_KEY";
    static final String RANGE_END_VARIABLE = "ETCDCTL_WATCH_RANGE_END";

    private WatchArguments() {}

    /**
     * A watch to create.
     *
     * @param command the program to run for each event, with its arguments; empty for none
     */
    record WatchSpec(WatchCreateRequest request, List<String> command) {}

    /** @throws IllegalArgumentException if arguments and environment variables are invalid */
    static WatchSpec parse(ParsedArguments arguments, Map<String, String> environment) {
        int dashes = arguments.countAfterDashes();
        List<String> positional = arguments.positional();
        if (dashes == 0) {
            throw new IllegalArgumentException("bad number of arguments (found separator --, but no commands)");
        }
        List<String> keys = positional.subList(0, positional.size() - Math.max(0, dashes));
        List<String> command = positional.subList(keys.size(), positional.size());
        return new WatchSpec(request(arguments, keyAndRangeEnd(keys, environment)), List.copyOf(command));
    }

    private static List<String> keyAndRangeEnd(List<String> positional, Map<String, String> environment) {
        String key = environment.getOrDefault(KEY_VARIABLE, "");
        String end = environment.getOrDefault(RANGE_END_VARIABLE, "");
        if (key.isEmpty()) {
            if (!end.isEmpty()) {
                throw new IllegalArgumentException(
                        KEY_VARIABLE + " is empty but got " + RANGE_END_VARIABLE + "=" + GoStringLiterals.quote(end));
            }
            if (positional.isEmpty()) {
                throw new IllegalArgumentException("bad number of arguments");
            }
            return positional;
        }
        if (!positional.isEmpty()) {
            throw new IllegalArgumentException("bad number of arguments (found conflicting environment key)");
        }
        List<String> named = new ArrayList<>(List.of(key));
        if (!end.isEmpty()) {
            named.add(end);
        }
        return named;
    }

    private static WatchCreateRequest request(ParsedArguments arguments, List<String> positional) {
        boolean prefix = arguments.isTrue("prefix");
        if (positional.size() == 2 && prefix) {
            throw new IllegalArgumentException("`range_end` and `--prefix` are mutually exclusive");
        }
        RawKeyRange range = prefix
                ? KeyRangeArguments.prefix(positional.get(0))
                : KeyRangeArguments.of(positional.get(0), positional.size() == 2 ? positional.get(1) : "");
        return WatchCreateRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setStartRevision(arguments.integer("rev"))
                .setPrevKv(arguments.isTrue("prev-kv"))
                .setProgressNotify(arguments.isTrue("progress-notify"))
                .build();
    }
}
