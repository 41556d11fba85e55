package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.WatchArguments.WatchSpec;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.GoStatusText;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** {@code watch}: prints changes of keys as they happen. */
public final class WatchCommand implements Command {
    static final List<Flag> FLAGS = List.of(
            Flag.bool("interactive", "Interactive mode").withShorthand('i'),
            Flag.bool("prefix", "Watch on a prefix if prefix is set"),
            Flag.bool("prev-kv", "get the previous key-value pair before the event happens"),
            Flag.bool("progress-notify", "get periodic watch progress notification from server"),
            Flag.integer("rev", "0", "Revision to start watching"));

    /** Printed if a watch ends without a response that says so. */
    private static final WatchResponse CANCELED =
            WatchResponse.newBuilder().setCanceled(true).build();

    private final Map<dev.pharos.client.internal.watch.StreamWatch, List<String>> commands = new ConcurrentHashMap<>();

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "watch", "[key] [range_end] [-- cmd args...]", "Watches events stream on keys or prefixes", FLAGS);
    }

    @Override
    public void run(RunningCommand runningCommand) throws InterruptedException {
        if (runningCommand.arguments().isTrue("interactive")) {
            try (WatchQueue watchQueue = open(runningCommand)) {
                new InteractiveWatch(this, runningCommand, watchQueue).run();
            }
            return;
        }
        WatchSpec spec = parse(runningCommand.arguments(), runningCommand);
        try (WatchQueue watchQueue = open(runningCommand)) {
            add(watchQueue, spec);
            boolean goesOn = true;
            while (goesOn) {
                goesOn = show(runningCommand, watchQueue.take());
            }
        }
        throw new ExitException(ExitCode.INTERRUPTED, "watch is canceled by the server");
    }

    private static WatchQueue open(RunningCommand runningCommand) throws InterruptedException {
        return runningCommand.client().rpc().watchQueue();
    }

    private static WatchSpec parse(ParsedArguments arguments, RunningCommand runningCommand) {
        try {
            return WatchArguments.parse(
                    arguments, runningCommand.processContext().environment());
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments(String.valueOf(wrong.getMessage()));
        }
    }

    void add(WatchQueue watchQueue, WatchSpec spec) {
        commands.put(watchQueue.open(spec.request()), spec.command());
    }

    /** Prints a notification and returns whether the watch continues. */
    boolean show(RunningCommand runningCommand, WatchNotification notification) throws InterruptedException {
        List<String> command = commands.getOrDefault(notification.watch(), List.of());
        WatchResponse watchResponse = notification
                .response()
                .filter(response -> !isRejection(response))
                .orElse(CANCELED);
        if (notification.isEnd()) {
            runningCommand.printDiagnostic("watch was canceled (" + cancelReason(notification) + ")");
            notification
                    .failure()
                    .map(CallFailedException::explanation)
                    .filter(text -> !text.isEmpty())
                    .ifPresent(text -> runningCommand.printDiagnostic("Hint: " + ByteText.ofUnicode(text)));
        }
        if (notification.isProgress()) {
            runningCommand
                    .out()
                    .line("progress notify: " + watchResponse.getHeader().getRevision());
        }
        runningCommand.format().watch(watchResponse);
        runningCommand.out().flush();
        if (!command.isEmpty()) {
            new EventCommand(runningCommand, command).run(watchResponse);
        }
        return !notification.isEnd();
    }

    /** Whether the server rejected the watch, for example because of missing permissions. */
    private static boolean isRejection(WatchResponse response) {
        return response.getCreated() && response.getCanceled();
    }

    private static String cancelReason(WatchNotification notification) {
        Optional<WatchResponse> refusal = notification.response().filter(WatchCommand::isRejection);
        if (refusal.isPresent() && !refusal.get().getCancelReason().isEmpty()) {
            return ByteText.ofUnicode(refusal.get().getCancelReason());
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
}
