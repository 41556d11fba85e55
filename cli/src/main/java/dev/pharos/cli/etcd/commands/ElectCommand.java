package dev.pharos.cli.etcd.commands;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** {@code elect}: campaigns in an election, or observes it. */
public final class ElectCommand implements Command {
    private static final long TTL_SECONDS = 60;

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "elect",
                "<election-name> [proposal]",
                "Observes and participates in leader election",
                Flag.bool("listen", "observation mode").withShorthand('l'));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.isEmpty() || positional.size() > 2) {
            throw ExitException.badArguments(
                    "elect takes one election name argument and an optional proposal argument");
        }
        boolean listens = command.arguments().isTrue("listen");
        if (positional.size() == 1 && !listens) {
            throw ExitException.badArguments("no proposal argument but -l not set");
        }
        if (positional.size() == 2 && listens) {
            throw ExitException.badArguments("proposal given but -l is set");
        }
        command.client();
        ShutdownSignals signals = command.signals();
        if (listens) {
            new ElectionObserver(command, positional.get(0), signals).run();
        } else {
            campaign(command, positional.get(0), positional.get(1), signals);
        }
    }

    private static void campaign(RunningCommand command, String name, String proposal, ShutdownSignals signals)
            throws InterruptedException {
        try (ContenderKey key = ContenderKey.create(command, name, TTL_SECONDS)) {
            key.put(proposal);
            key.acquire(signals);
            command.format().range(key.get());
            command.out().flush();
            if (!key.awaitShutdownOrLoss(signals)) {
                throw ExitException.error("elect: session expired");
            }
            key.delete();
        }
    }

    /** Prints the current leader of an election, its later proclamations, and all following leaders. */
    private static final class ElectionObserver {
        private static final long POLL_MILLIS = 100;

        private final RunningCommand command;
        private final RawKeyRange range;
        private final ShutdownSignals signals;

        ElectionObserver(RunningCommand command, String name, ShutdownSignals signals) {
            this.command = command;
            this.range = KeyRangeArguments.prefix(name + "/");
            this.signals = signals;
        }

        /** Runs until the program is interrupted. */
        void run() throws InterruptedException {
            while (!signals.isReceived()) {
                RangeResponse first = currentLeader();
                if (first.getKvsCount() > 0) {
                    print(first);
                    watchLeader(first.getKvs(0).getKey(), first.getHeader().getRevision() + 1);
                } else {
                    awaitLeader(first.getHeader().getRevision() + 1);
                }
            }
        }

        private RangeResponse currentLeader() throws InterruptedException {
            RangeRequest request = RangeRequest.newBuilder()
                    .setKey(range.key())
                    .setRangeEnd(range.rangeEnd())
                    .setSortTarget(SortTarget.CREATE)
                    .setSortOrder(SortOrder.ASCEND)
                    .setLimit(1)
                    .build();
            return command.await(command.rpc().kv().range(request, command.unlimited()));
        }

        private void print(RangeResponse leader) {
            command.format().range(leader);
            command.out().flush();
        }

        /** Prints new values of the leader's key until the key is deleted. */
        private void watchLeader(ByteString key, long from) throws InterruptedException {
            WatchCreateRequest request = WatchCreateRequest.newBuilder()
                    .setKey(key)
                    .setStartRevision(from)
                    .build();
            try (WatchQueue watchQueue = command.rpc().watchQueue()) {
                watchQueue.open(request);
                Optional<WatchResponse> response = next(watchQueue);
                while (response.isPresent()) {
                    for (Event event : response.get().getEventsList()) {
                        if (event.getType() == Event.EventType.DELETE) {
                            return;
                        }
                        print(toRangeResponse(response.get(), event.getKv()));
                    }
                    response = next(watchQueue);
                }
            }
        }

        private static RangeResponse toRangeResponse(WatchResponse response, KeyValue pair) {
            return RangeResponse.newBuilder()
                    .setHeader(response.getHeader())
                    .addKvs(pair)
                    .build();
        }

        private void awaitLeader(long from) throws InterruptedException {
            WatchCreateRequest request = WatchCreateRequest.newBuilder()
                    .setKey(range.key())
                    .setRangeEnd(range.rangeEnd())
                    .setStartRevision(from)
                    .build();
            try (WatchQueue watchQueue = command.rpc().watchQueue()) {
                watchQueue.open(request);
                Optional<WatchResponse> response = next(watchQueue);
                while (response.isPresent()
                        && response.get().getEventsList().stream()
                                .allMatch(event -> event.getType() == Event.EventType.DELETE)) {
                    response = next(watchQueue);
                }
            }
        }

        /** The next response; empty if the program is interrupted, or the watch ended and must be started again. */
        private Optional<WatchResponse> next(WatchQueue watchQueue) throws InterruptedException {
            while (!signals.isReceived()) {
                Optional<WatchNotification> delivery = watchQueue.take(POLL_MILLIS, TimeUnit.MILLISECONDS);
                if (delivery.isPresent()) {
                    if (delivery.get().failure().isPresent()) {
                        throw ExitException.error("elect: observer lost");
                    }
                    return delivery.get().isEnd()
                            ? Optional.empty()
                            : delivery.get().response();
                }
            }
            return Optional.empty();
        }
    }
}
