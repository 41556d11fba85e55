package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.etcd.commands.WatchCommand.WatchArguments.WatchSpec;
import dev.pharos.cli.frame.ArgumentParser;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.ChildProcess;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.ShellWords;
import dev.pharos.cli.frame.StandardInputReader;
import dev.pharos.client.internal.watch.StreamWatch;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.GoStatusText;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** {@code watch}: prints changes of keys as they happen. */
public final class WatchCommand {
    private static final List<Flag> FLAGS = List.of(
            Flag.bool("interactive", "Interactive mode").withShorthand('i'),
            Flag.bool("prefix", "Watch on a prefix if prefix is set"),
            Flag.bool("prev-kv", "get the previous key-value pair before the event happens"),
            Flag.bool("progress-notify", "get periodic watch progress notification from server"),
            Flag.integer("rev", "0", "Revision to start watching"));

    /** Printed if a watch ends without a response that says so. */
    private static final WatchResponse CANCELED =
            WatchResponse.newBuilder().setCanceled(true).build();

    private final RunningCommand command;
    private final WatchQueue watchQueue;
    private final Map<StreamWatch, List<String>> programs = new ConcurrentHashMap<>();

    private WatchCommand(RunningCommand command, WatchQueue watchQueue) {
        this.command = command;
        this.watchQueue = watchQueue;
    }

    public static Command create() {
        return Command.of(
                new CommandSyntax(
                        "watch",
                        "[key] [range_end] [-- cmd args...]",
                        "Watches events stream on keys or prefixes",
                        FLAGS),
                WatchCommand::run);
    }

    private static void run(RunningCommand command) throws InterruptedException {
        if (command.arguments().isTrue("interactive")) {
            try (WatchQueue watchQueue = command.rpc().watchQueue()) {
                new WatchCommand(command, watchQueue).runInteractively();
            }
            return;
        }
        WatchSpec spec = parse(command);
        try (WatchQueue watchQueue = command.rpc().watchQueue()) {
            WatchCommand watch = new WatchCommand(command, watchQueue);
            watch.add(spec);
            boolean isActive = true;
            while (isActive) {
                isActive = watch.show(watchQueue.take());
            }
        }
        throw new ExitException(ExitCode.INTERRUPTED, "watch is canceled by the server");
    }

    private static WatchSpec parse(RunningCommand command) {
        try {
            return WatchArguments.parse(
                    command.arguments(), command.processContext().environment());
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments(String.valueOf(wrong.getMessage()));
        }
    }

    private void add(WatchSpec spec) {
        programs.put(watchQueue.open(spec.request()), spec.command());
    }

    /** Prints a notification and returns whether the watch continues. */
    private boolean show(WatchNotification notification) throws InterruptedException {
        List<String> program = programs.getOrDefault(notification.watch(), List.of());
        WatchResponse watchResponse = notification
                .response()
                .filter(response -> !isRejection(response))
                .orElse(CANCELED);
        if (notification.isEnd()) {
            command.printDiagnostic("watch was canceled (" + cancelReason(notification) + ")");
            notification
                    .failure()
                    .map(CallFailedException::explanation)
                    .filter(text -> !text.isEmpty())
                    .ifPresent(text -> command.printDiagnostic("Hint: " + ByteText.ofUnicode(text)));
        }
        if (notification.isProgress()) {
            command.out().line("progress notify: " + watchResponse.getHeader().getRevision());
        }
        command.format().watch(watchResponse);
        command.out().flush();
        if (!program.isEmpty()) {
            runForEachEvent(program, watchResponse);
        }
        return !notification.isEnd();
    }

    /** Whether the server rejected the watch, for example because of missing permissions. */
    private static boolean isRejection(WatchResponse response) {
        return response.getCreated() && response.getCanceled();
    }

    private static String cancelReason(WatchNotification notification) {
        Optional<WatchResponse> rejection = notification.response().filter(WatchCommand::isRejection);
        if (rejection.isPresent() && !rejection.get().getCancelReason().isEmpty()) {
            return ByteText.ofUnicode(rejection.get().getCancelReason());
        }
        Optional<CallFailedException> failure = notification.failure();
        if (failure.isPresent()) {
            return ErrorText.of(failure.get());
        }
        if (notification.isCompacted()) {
            return EtcdError.COMPACTED.message();
        }
        String reason =
                notification.response().map(WatchResponse::getCancelReason).orElse("");
        return reason.isEmpty()
                ? EtcdError.FUTURE_REVISION.message()
                : ByteText.ofUnicode(GoStatusText.of(Status.FAILED_PRECONDITION.withDescription(reason)));
    }

    /**
     * Runs a program for each event, one after the other.
     *
     * @throws ExitException if it fails
     */
    private void runForEachEvent(List<String> program, WatchResponse response) throws InterruptedException {
        for (Event event : response.getEventsList()) {
            KeyValue pair = event.getKv();
            Map<String, String> variables = Map.of(
                    "ETCD_WATCH_REVISION", Long.toString(response.getHeader().getRevision()),
                    "ETCD_WATCH_EVENT_TYPE",
                            GoStringLiterals.quote(event.getType().name()),
                    "ETCD_WATCH_KEY", GoStringLiterals.quote(ByteText.of(pair.getKey())),
                    "ETCD_WATCH_VALUE", GoStringLiterals.quote(ByteText.of(pair.getValue())));
            try {
                int status = ChildProcess.run(command, program, variables);
                if (status != 0) {
                    throw ExitException.ofChildProcess(status);
                }
            } catch (ExitException failed) {
                String words = program.stream().map(GoStringLiterals::quote).collect(Collectors.joining(" "));
                command.printDiagnostic("command [" + words + "] error (" + failed.text() + ")");
                throw ExitException.silent(ExitCode.ERROR.number());
            }
        }
    }

    /**
     * Reads watch requests from standard input while earlier watches continue. The thread of the command reads the
     * input, and a second thread prints the events.
     *
     * @throws ExitException at the end of the input
     */
    private void runInteractively() {
        Thread showing = new Thread(this::showEvents, "show-events");
        showing.setDaemon(true);
        showing.start();
        StandardInputReader lines = new StandardInputReader(command);
        while (true) {
            String line = lines.nextLine()
                    .orElseThrow(
                            () -> new ExitException(ExitCode.INVALID_INPUT, "error reading watch request line: EOF"));
            execute(line);
        }
    }

    private void showEvents() {
        try {
            while (true) {
                show(watchQueue.take());
            }
        } catch (ExitException ended) {
            command.abort(ended);
        } catch (InterruptedException ended) {
            // The program ends, and this thread holds nothing that needs cleanup.
            return;
        }
    }

    private void execute(String line) {
        List<String> words = splitWords(line);
        if (words.isEmpty()) {
            printError("Invalid command: " + line + " (watch and progress supported)");
            return;
        }
        switch (words.get(0)) {
            case "watch" -> addWatch(line, words.subList(1, words.size()));
            case "progress" -> watchQueue.requestProgress();
            default -> printError("Invalid command " + line + " (only support watch)");
        }
    }

    private static List<String> splitWords(String line) {
        try {
            return ShellWords.split(line);
        } catch (IllegalArgumentException badEscape) {
            throw new ExitException(ExitCode.INVALID_INPUT, String.valueOf(badEscape.getMessage()));
        }
    }

    private void addWatch(String line, List<String> words) {
        Map<String, String> environment = command.processContext().environment();
        if (words.isEmpty()
                && environment.getOrDefault(WatchArguments.KEY_VARIABLE, "").isEmpty()) {
            printError("Invalid command " + line + " (command type or key is not provided)");
            return;
        }
        try {
            add(WatchArguments.parse(ArgumentParser.parse(FLAGS, words), environment));
        } catch (UsageException unknown) {
            throw ExitException.badArguments(unknown.text());
        } catch (IllegalArgumentException wrong) {
            printError("Invalid command " + line + " (" + wrong.getMessage() + ")");
        }
    }

    private void printError(String text) {
        command.err().line(text).flush();
    }

    /** Parses the arguments of a watch, and the environment variables for its key. */
    static final class WatchArguments {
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
                    throw new IllegalArgumentException(KEY_VARIABLE + " is empty but got " + RANGE_END_VARIABLE + "="
                            + GoStringLiterals.quote(end));
                }
                if (positional.isEmpty()) {
                    throw new IllegalArgumentException("bad number of arguments");
                }
                return positional;
            }
            if (!positional.isEmpty()) {
                throw new IllegalArgumentException("bad number of arguments (found conflicting environment key)");
            }
            return end.isEmpty() ? List.of(key) : List.of(key, end);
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
}
