package dev.pharos.cli.etcd.commands;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.runtime.process.ExitCode;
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
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Prints the current leader of an election, its later proclamations, and all following leaders. */
final class ElectionObserver {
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
        return command.await(command.client().rpc().kv().range(request, command.unlimited()));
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
        try (WatchQueue watchQueue = command.client().rpc().watchQueue()) {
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
        try (WatchQueue watchQueue = command.client().rpc().watchQueue()) {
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
                    throw new ExitException(ExitCode.ERROR, "elect: observer lost");
                }
                return delivery.get().isEnd()
                        ? Optional.empty()
                        : delivery.get().response();
            }
        }
        return Optional.empty();
    }
}
