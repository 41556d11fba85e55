package dev.pharos.cli.etcd.commands;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Mirrors the keys with a prefix to another cluster. First copies the existing keys page by page, all at one revision,
 * and then applies the changes, each revision in one transaction. Runs until a request fails.
 */
final class KeyMirror {
    private static final int PAGE = 1_000;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final RunningCommand command;
    private final Client source;
    private final Client destination;
    private final RawKeyRange range;
    private final int prefixLength;
    private final ByteString newPrefix;
    private final long maxTxnOps;
    private final ProgressLine progress;

    private long copied;
    private long reportedAt = System.nanoTime();

    KeyMirror(RunningCommand command, Client source, Client destination) {
        ParsedArguments arguments = command.arguments();
        String prefix = arguments.string("prefix");
        String target = arguments.string("dest-prefix").isEmpty() && !arguments.isTrue("no-dest-prefix")
                ? prefix
                : arguments.string("dest-prefix");
        this.command = command;
        this.source = source;
        this.destination = destination;
        this.range = KeyRangeArguments.prefix(prefix);
        this.prefixLength = prefix.length();
        this.newPrefix = ByteText.byteString(target);
        this.maxTxnOps = Math.max(1, arguments.integer("max-txn-ops"));
        this.progress = command.progress();
    }

    void run() throws InterruptedException {
        long start = command.arguments().integer("rev") - 1;
        follow(start > 0 ? start : copyAll());
    }

    /** Copies the existing keys and returns their revision. */
    private long copyAll() throws InterruptedException {
        RangeRequest first = range(range.key()).setCountOnly(true).build();
        long revision = command.await(source.rpc().kv().range(first, command.unlimited()))
                .getHeader()
                .getRevision();
        ByteString from = range.key();
        boolean more = true;
        while (more) {
            RangeRequest request =
                    range(from).setLimit(PAGE).setRevision(revision).build();
            RangeResponse page = command.await(source.rpc().kv().range(request, command.unlimited()));
            copy(page);
            more = page.getMore();
            if (more) {
                from = page.getKvs(page.getKvsCount() - 1).getKey().concat(ZERO);
            }
        }
        return revision;
    }

    private RangeRequest.Builder range(ByteString from) {
        return RangeRequest.newBuilder().setKey(from).setRangeEnd(range.rangeEnd());
    }

    private void copy(RangeResponse page) throws InterruptedException {
        List<CompletableFuture<PutResponse>> puts = new ArrayList<>();
        for (KeyValue pair : page.getKvsList()) {
            puts.add(destination.rpc().kv().put(put(pair), command.unlimited()));
        }
        for (CompletableFuture<PutResponse> put : puts) {
            command.await(put);
            addCopied(1);
        }
    }

    private void addCopied(int more) {
        copied += more;
        progress.show(copied + " keys copied");
        report();
    }

    private void report() {
        if (System.nanoTime() - reportedAt >= REPORT_NANOS) {
            reportedAt += REPORT_NANOS;
            progress.clear();
            command.out().line(Long.toString(copied)).flush();
        }
    }

    private ByteString targetKey(ByteString key) {
        return newPrefix.concat(key.substring(prefixLength));
    }

    private PutRequest put(KeyValue pair) {
        return PutRequest.newBuilder()
                .setKey(targetKey(pair.getKey()))
                .setValue(pair.getValue())
                .build();
    }

    private void follow(long revision) throws InterruptedException {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setStartRevision(revision + 1)
                .build();
        try (WatchQueue watchQueue = source.rpc().watchQueue()) {
            watchQueue.open(request);
            while (true) {
                Optional<WatchNotification> delivery = watchQueue.take(1, TimeUnit.SECONDS);
                report();
                if (delivery.isPresent()) {
                    if (delivery.get().isEnd()) {
                        throw ExitException.error(cancelReason(delivery.get()));
                    }
                    apply(delivery.get().response().orElseGet(WatchResponse::getDefaultInstance));
                }
            }
        }
    }

    private static String cancelReason(WatchNotification end) {
        Optional<CallFailedException> failure = end.failure();
        if (failure.isPresent()) {
            return ErrorText.of(failure.get());
        }
        return end.isCompacted()
                ? EtcdError.COMPACTED.message()
                : ByteText.ofUnicode(
                        end.response().map(WatchResponse::getCancelReason).orElse("the watch ended"));
    }

    private void apply(WatchResponse response) throws InterruptedException {
        TxnRequest.Builder step = TxnRequest.newBuilder();
        long revision = 0;
        for (Event event : response.getEventsList()) {
            boolean isNext = revision != 0 && event.getKv().getModRevision() > revision;
            if (isNext || step.getSuccessCount() == maxTxnOps) {
                commit(step);
            }
            revision = event.getKv().getModRevision();
            step.addSuccess(operation(event));
        }
        commit(step);
    }

    private RequestOp operation(Event event) {
        return event.getType() == Event.EventType.DELETE
                ? RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(targetKey(event.getKv().getKey())))
                        .build()
                : RequestOp.newBuilder().setRequestPut(put(event.getKv())).build();
    }

    private void commit(TxnRequest.Builder step) throws InterruptedException {
        int changes = step.getSuccessCount();
        if (changes > 0) {
            command.await(destination.rpc().kv().txn(step.build(), command.unlimited()));
            step.clear();
            addCopied(changes);
        }
    }
}
