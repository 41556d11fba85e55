package dev.pharos.agent.sites;

import static java.util.Objects.requireNonNull;

import dev.pharos.agent.sites.SiteCopy.Change;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Brings a copy up to date, and keeps it so while one connection to the source lasts. Not thread-safe.
 *
 * <p>The feed is open before the source's state is checked or read. So if the source is restored after that, the feed
 * ends, and never adds the changes of one history to the state of another.
 */
final class LinkSession {
    private static final System.Logger LOG = System.getLogger(LinkSession.class.getName());

    /** Each new export costs a round trip. If more of them queue up, one comparison of everything is faster. */
    private static final int MAX_EXPORTS_IN_A_ROW = 8;

    private static final Duration COMPARISON_PER_KEY = Duration.ofNanos(100_000);

    private final LinkSource source;
    private final SiteCopy copy;
    private final KeySelector selector;
    private final LinkReporter reporter;
    private final LinkOptions options;
    private int exportsInARow;

    /** Whether the last replay was abandoned, because a comparison is faster. */
    private boolean isOverrun;

    /** Whether the feed has left out a huge revision of the known history, which may have deleted all keys. */
    private boolean hasSkippedRevision;

    LinkSession(LinkSource source, SiteCopy copy, KeySelector selector, LinkReporter reporter) {
        this.source = source;
        this.copy = copy;
        this.selector = selector;
        this.reporter = reporter;
        this.options = source.options();
    }

    /**
     * Runs until the source must be checked again.
     *
     * @param mayResume false to compare the states even if the changes could be replayed
     */
    void run(boolean mayResume) throws InterruptedException {
        ResponseHeader now = source.identify(copy.checkpoint());
        Optional<Checkpoint> last = copy.checkpoint()
                .filter(known -> mayResume && known.revision() > 0 && known.revision() <= now.getRevision());
        boolean needsComparison = last.isEmpty() || resume(last.get(), now);
        while (needsComparison) {
            needsComparison = compareAndFollow();
        }
    }

    /** Returns true if the states should be compared now. */
    private boolean resume(Checkpoint last, ResponseHeader now) throws InterruptedException {
        try (SourceFeed feed = feedAfter(last.revision())) {
            feed.awaitOpen();
            if (source.findHistory(last, now) != Checkpoint.History.SAME) {
                return true;
            }
            if (!last.urls().equals(source.urls())) {
                write(List.of(), last.withUrls(source.urls()));
            }
            return follow(feed);
        } catch (CallFailedException failure) {
            // The source was compacted or restored since the checkpoint, which is no fault of the link.
            if (isOtherHistory(failure)) {
                return true;
            }
            throw failure;
        }
    }

    /** Returns true if the states should be compared again. */
    private boolean compareAndFollow() throws InterruptedException {
        long askedAtNanos = System.nanoTime();
        ResponseHeader now = source.identify(copy.checkpoint());
        source.requireOneCluster(now);
        try (SourceFeed feed = feedAfter(now.getRevision())) {
            feed.awaitOpen();
            compare(now);
            if (isOverrun) {
                // If comparisons follow each other, no feed gets to confirm.
                copy.verify();
                reporter.onConfirmed(new SourceFeed.Confirmed(now.getRevision(), askedAtNanos), selector.skipped());
            }
            return follow(feed);
        }
    }

    private SourceFeed feedAfter(long revision) {
        return new SourceFeed(source.client(), options.prefix(), revision, reporter.interval());
    }

    private void write(List<Change> changes, Checkpoint reached) {
        copy.apply(changes, reached);
        copy.commit(reached);
    }

    private void compare(ResponseHeader now) {
        AtomicReference<Checkpoint> state = new AtomicReference<>(source.checkpointAt(now));
        Map<Bytes, Bytes> wanted = read(
                options.prefix(),
                now.getRevision(),
                pair -> state.updateAndGet(
                        before -> before.toggleKey(pair.key()).withPut(pair)));
        if (wanted.isEmpty() && copy.size() > 0 && copy.checkpoint().isPresent() && !hasSkippedRevision) {
            throw new LinkException(
                    "the source site no longer has any keys to copy and may have lost its data; restore the source,"
                            + " or empty the copy with: pharos sites accept "
                            + options.site().site());
        }
        Checkpoint reached = requireNonNull(state.get());
        List<Change> changes = copy.difference(options.prefix(), wanted);
        write(changes, reached);
        exportsInARow = 0;
        hasSkippedRevision = false;
        LOG.log(
                System.Logger.Level.INFO,
                "{0} synchronized the copy with the source at revision {1}; keys: {2}, writes: {3}",
                options,
                Long.toString(now.getRevision()),
                wanted.size(),
                changes.size());
    }

    private Map<Bytes, Bytes> read(String prefix, long revision, Consumer<KeyValue> onPair) {
        try (Stream<KeyValue> pairs =
                source.client().kv().scan(Get.prefix(prefix).atRevision(revision))) {
            return selector.selectAll(prefix, pairs.peek(onPair).iterator());
        }
    }

    /** Returns true if the states should be compared now. */
    private boolean follow(SourceFeed feed) throws InterruptedException {
        isOverrun = false;
        feed.startReplay();
        while (true) {
            SourceFeed.Item item = feed.take();
            if (item instanceof SourceFeed.Events events) {
                isOverrun = feed.isFallingBehind(COMPARISON_PER_KEY.multipliedBy(copy.size()))
                        || !applyAll(events.events());
                if (isOverrun) {
                    return true;
                }
            } else if (item instanceof SourceFeed.Confirmed confirmed) {
                copy.verify();
                reporter.onConfirmed(confirmed, selector.skipped());
                if (selector.hasRoomForSkipped(copy)) {
                    return true;
                }
            } else if (item instanceof SourceFeed.Ended ended) {
                copy.flush();
                hasSkippedRevision = ended.failure()
                        .filter(reason -> reason instanceof CallFailedException call && call.isRevisionTooLarge())
                        .isPresent();
                if (hasSkippedRevision) {
                    return true;
                }
                Optional<RuntimeException> failure = ended.failure().filter(reason -> !isOtherHistory(reason));
                if (failure.isPresent()) {
                    throw failure.get();
                }
                return false;
            }
            if (feed.isEmpty()) {
                copy.flush();
                exportsInARow = 0;
            }
        }
    }

    private static boolean isOtherHistory(RuntimeException failure) {
        return failure instanceof CallFailedException call
                && (call.is(EtcdError.COMPACTED)
                        || call.is(EtcdError.FUTURE_REVISION)
                        || call.is(EtcdError.CLUSTER_ID_MISMATCH));
    }

    /** Returns false if it has stopped before a revision, because too many exports start. */
    private boolean applyAll(List<WatchEvent> events) {
        int start = 0;
        for (int i = 1; i <= events.size(); i++) {
            long revision = events.get(start).keyValue().modRevision();
            if (i == events.size() || events.get(i).keyValue().modRevision() != revision) {
                List<WatchEvent> ofRevision = events.subList(start, i);
                exportsInARow +=
                        (int) ofRevision.stream().filter(this::startsExport).count();
                if (exportsInARow > MAX_EXPORTS_IN_A_ROW) {
                    return false;
                }
                apply(revision, ofRevision);
                start = i;
            }
        }
        return true;
    }

    private boolean startsExport(WatchEvent event) {
        return selector.findExportChange(event, copy).isPresent()
                && copy.get(event.key()).isEmpty();
    }

    private void apply(long revision, List<WatchEvent> events) {
        Checkpoint reached = copy.checkpoint().orElseThrow().at(revision);
        List<Change> changes = new ArrayList<>();
        Set<String> replaced = new HashSet<>();
        for (WatchEvent event : events) {
            KeyValue pair = event.keyValue();
            reached = event.isPut() ? reached.withPut(pair) : reached;
            reached = event.isDelete() || pair.version() == 1 ? reached.toggleKey(pair.key()) : reached;
            selector.findExportChange(event, copy).ifPresent(service -> {
                boolean starts = copy.get(event.key()).isEmpty();
                replaced.add(service);
                changes.addAll(copy.difference(
                        service,
                        starts
                                ? read(service, revision, any -> {})
                                : selector.selectAll(service, Collections.emptyIterator())));
            });
        }
        List<WatchEvent> others = replaced.isEmpty()
                ? events
                : events.stream()
                        .filter(event -> !replaced.contains(options.groupOf(event.key())))
                        .toList();
        changes.addAll(selector.select(others, copy));
        copy.apply(changes, reached);
    }
}
