package dev.pharos.server.api.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.api.console.page.Viewer;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.ResponseSender;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Keeps open pages current with server-sent events. Thread-safe.
 *
 * <p>A stream carries states, not changes: it gets the whole page whenever the page has changed. So a slow
 * browser or a burst of writes only skips states, and nothing is queued. Browsers of one user on the same page share
 * one rendering, and all renderings together get a twentieth of a processor, of which each tenant has a share.
 */
final class PageStreams implements AutoCloseable {
    static final String CONTENT_TYPE = "text/event-stream";

    private static final System.Logger LOG = System.getLogger(PageStreams.class.getName());

    private static final long MIN_STREAM_BYTES = 4096;
    private static final long MAX_FIRST_UPDATE_BYTES = 1 << 20;
    private static final Duration PING_INTERVAL = Duration.ofSeconds(5);
    private static final ByteString PING = event("ping", new JsonBuilder());
    private static final long TICK_MILLIS = 100;
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    /** Leases and members change without a new revision. */
    private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Limits the streams of a tenant to 250 messages a second. */
    private static final long INTERVAL_NANOS_PER_STREAM = TimeUnit.MILLISECONDS.toNanos(4);

    private static final int CPU_SHARE_DIVISOR = 20;
    private static final long MAX_CPU_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Other users' data can make a page expensive. This cap delays the tenant's other pages by seconds at most. */
    private static final long MAX_CPU_DEBT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final MemberContext member;
    private final PageRenderer pages;
    private final ResponseSender sender;
    private final boolean allowsChanges;
    private final FairBudget memory;
    private final Multiset<Tenant> openStreams = ConcurrentHashMultiset.create();
    private final Map<Subject, Feed> feeds = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("console-streams", true));

    /** All browsers connect at once when a member returns. The key has the revision of the users and roles. */
    private final Cache<Map.Entry<Subject, Long>, Update> firstUpdates = Caffeine.newBuilder()
            .expireAfterWrite(Duration.ofNanos(MIN_INTERVAL_NANOS))
            .maximumWeight(MAX_FIRST_UPDATE_BYTES)
            .weigher((Map.Entry<Subject, Long> key, Update update) ->
                    update.size() + 2 * key.getKey().toString().length())
            .executor(Runnable::run)
            .build();

    private final AtomicBoolean isTicking = new AtomicBoolean();
    private volatile boolean isEnded;

    /**
     * The processor time that tenants may use now, unless it is the maximum. Owned by the thread, like the next field.
     */
    private final Map<Tenant, Long> cpuCreditNanos = new HashMap<>();

    private long lastTickNanos = System.nanoTime();

    /** What a stream shows, and to whom. */
    private record Subject(String page, Map<String, String> parameters, String user) {}

    /** The two events of a message. */
    private record Update(ByteString status, ByteString page, long pageHash) {
        int size() {
            return status.size() + page.size();
        }
    }

    PageStreams(
            MemberContext member, PageRenderer pages, ResponseSender sender, FairBudget memory, boolean allowsChanges) {
        this.memory = memory;
        this.member = member;
        this.pages = pages;
        this.sender = sender;
        this.allowsChanges = allowsChanges;
    }

    Subscriber newSubscriber(HttpServerExchange exchange) {
        return new Subscriber(exchange);
    }

    private Update render(Subject subject, Viewer viewer) throws InterruptedException {
        JsonBuilder page =
                pages.render(subject.page(), subject.parameters(), viewer).data();
        JsonBuilder status = pages.status()
                .with("user", viewer.user())
                .with("isRoot", viewer.isRoot())
                .with("allowsChanges", allowsChanges)
                .with("openPages", openStreams.size());
        ByteString pageEvent = event("page", page);
        CRC32 checksum = new CRC32();
        checksum.update(pageEvent.asReadOnlyByteBuffer());
        return new Update(
                event("status", status),
                pageEvent,
                checksum.getValue() << Integer.SIZE | Integer.toUnsignedLong(pageEvent.hashCode()));
    }

    private static ByteString event(String name, JsonBuilder data) {
        return ByteString.copyFromUtf8("event: " + name + "\ndata: " + data + "\n\n");
    }

    private void scheduleTick() {
        if (!feeds.isEmpty() && !isEnded && isTicking.compareAndSet(false, true)) {
            Future<?> unused = thread.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Refreshes the feeds that are due, those that have waited longest first, while there is processor time. */
    private void tick() {
        long now = System.nanoTime();
        long earnedNanos = (now - lastTickNanos) / CPU_SHARE_DIVISOR / Math.max(1, cpuCreditNanos.size());
        cpuCreditNanos.replaceAll((tenant, credit) -> credit + earnedNanos);
        cpuCreditNanos.values().removeIf(credit -> credit >= MAX_CPU_CREDIT_NANOS);
        lastTickNanos = now;
        try {
            List<Feed> due = feeds.values().stream()
                    .filter(feed -> feed.isDue(now))
                    .sorted(Comparator.comparingLong(feed -> feed.refreshedNanos - now))
                    .toList();
            for (Feed feed : due) {
                Tenant payer = feed.tenants()
                        .max(Comparator.comparingLong(this::cpuCreditOf))
                        .orElse(Tenant.SERVER);
                if (cpuCreditOf(payer) > 0) {
                    cpuCreditNanos.put(payer, Math.max(-MAX_CPU_DEBT_NANOS, cpuCreditOf(payer) - feed.refresh()));
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            isTicking.set(false);
            scheduleTick();
        }
    }

    private long cpuCreditOf(Tenant tenant) {
        return cpuCreditNanos.getOrDefault(tenant, MAX_CPU_CREDIT_NANOS);
    }

    void endAll() {
        isEnded = true;
        feeds.values().forEach(Feed::end);
    }

    @Override
    public void close() {
        isEnded = true;
        thread.shutdownNow();
    }

    /** The streams with one subject. Its other fields belong to the thread that refreshes it. */
    private final class Feed {
        final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();
        private final Subject subject;
        private long refreshedNanos = System.nanoTime();
        private long revision;
        private long costNanos;

        Feed(Subject subject) {
            this.subject = subject;
        }

        Stream<Tenant> tenants() {
            return subscribers.stream().map(subscriber -> subscriber.account.tenant());
        }

        /** An expensive page gets at most half of the share, so that the others stay current. */
        boolean isDue(long now) {
            long interval = member.store().revision() == revision ? IDLE_INTERVAL_NANOS : MIN_INTERVAL_NANOS;
            long forStreams = INTERVAL_NANOS_PER_STREAM
                    * tenants().mapToInt(openStreams::count).min().orElse(0);
            return now - refreshedNanos >= Math.max(interval, Math.max(forStreams, 2 * CPU_SHARE_DIVISOR * costNanos));
        }

        /** Returns the processor time that it took. After a failure, each browser reconnects and gets the error. */
        long refresh() throws InterruptedException {
            long startNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            revision = member.store().revision();
            try {
                Viewer viewer = null;
                List<Subscriber> authorized = new ArrayList<>();
                for (Subscriber subscriber : subscribers) {
                    Optional<Viewer> identified = subscriber.identifyAs(subject.user());
                    if (identified.isPresent()) {
                        viewer = identified.get();
                        authorized.add(subscriber);
                    }
                }
                if (viewer != null) {
                    Update update = render(subject, viewer);
                    authorized.forEach(subscriber -> subscriber.offer(update));
                }
            } catch (PageException | RequestRejectedException | BackendClosedException explainedToTheNextRequest) {
                end();
            } catch (RuntimeException bug) {
                LOG.log(System.Logger.Level.ERROR, "cannot refresh a console page", bug);
                end();
            }
            refreshedNanos = System.nanoTime();
            costNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNanos;
            return costNanos;
        }

        void end() {
            subscribers.forEach(Subscriber::end);
        }
    }

    /** One stream. Its state belongs to the event loop of its exchange. */
    final class Subscriber implements ExchangeListener {
        private final HttpServerExchange exchange;
        private volatile Caller caller = Caller.ANONYMOUS;
        private volatile Account account = memory.open(Tenant.SERVER);
        private @Nullable Subject subscribed;
        private boolean isOver;
        private boolean isWriting;

        /** The hash of the last page, which is not kept because it may be large. */
        private long lastPageHash;

        private @Nullable Future<?> nextPing;

        private Subscriber(HttpServerExchange exchange) {
            this.exchange = exchange;
        }

        /**
         * Renders the page on this thread, unless another stream has just done so, and starts the response.
         *
         * @throws RuntimeException if the page can't be shown; the response hasn't started then
         */
        void start(String page, Map<String, String> parameters, Caller identified, Viewer viewer)
                throws InterruptedException {
            Subject subject = new Subject(page, parameters, viewer.user());
            var key = Map.entry(subject, viewer.authRevision());
            Update recent = firstUpdates.getIfPresent(key);
            caller = identified;
            if (recent != null) {
                exchange.executor().execute(() -> subscribe(subject, recent));
                return;
            }
            Update first = render(subject, viewer);
            // This thread can render pages faster than a busy event loop takes them. Cache hits are not charged, so a
            // page must not be cached before its own charge has succeeded.
            Runnable release = sender.reserve(exchange, subject.user(), first.size(), this::abort)
                    .orElseThrow(PageException::outOfMemory);
            firstUpdates.put(key, first);
            exchange.executor().execute(() -> {
                release.run();
                subscribe(subject, first);
            });
        }

        private void subscribe(Subject subject, Update first) {
            account = memory.open(Tenant.of(subject.user(), exchange.remoteAddress()))
                    .evictableBy(this::end);
            if (isOver || !account.tryCharge(Math.max(MIN_STREAM_BYTES, exchange.headBytes()))) {
                String reason = account.tenant() + " has too many open pages; close some pages, or use another member";
                exchange.respond(new PageException(503, reason).toResponse());
                return;
            }
            openStreams.add(account.tenant());
            subscribed = subject;
            feeds.compute(subject, (same, feed) -> {
                Feed joined = feed == null ? new Feed(subject) : feed;
                joined.subscribers.add(this);
                return joined;
            });
            write(first);
            if (isEnded) {
                end();
            }
            scheduleTick();
        }

        /** Checks the credentials again, and ends the stream if they no longer name this user. */
        private Optional<Viewer> identifyAs(String user) {
            Optional<Viewer> viewer;
            try {
                viewer = Optional.of(Viewer.of(member, caller))
                        .filter(found -> found.user().equals(user));
            } catch (RequestRejectedException expired) {
                viewer = Optional.empty();
            }
            if (viewer.isEmpty()) {
                end();
            }
            return viewer;
        }

        private void offer(Update update) {
            exchange.executor().execute(() -> write(update));
        }

        /** Skips the update if the previous one is still unread. Without memory, the browser has to reconnect. */
        private void write(Update update) {
            boolean isSamePage = update.pageHash() == lastPageHash;
            write(isSamePage ? update.status() : update.status().concat(update.page()), update.pageHash());
        }

        /** Pings let a browser distinguish a hung member from a page that is refreshed rarely. */
        private void restartPingTimer() {
            if (nextPing != null) {
                nextPing.cancel(false);
            }
            nextPing = isOver ? null : exchange.schedule(() -> write(PING, lastPageHash), PING_INTERVAL);
        }

        private void write(ByteString message, long pageHash) {
            Subject subject = subscribed;
            if (subject == null || isWriting) {
                return;
            }
            Optional<Runnable> release = sender.reserve(exchange, subject.user(), message.size(), this::abort);
            if (release.isEmpty()) {
                exchange.respond(PageException.outOfMemory().toResponse());
                onDisconnect();
                return;
            }
            if (!exchange.hasBegun()) {
                // nginx would otherwise buffer the events.
                exchange.startResponse(200, Map.of("Content-Type", CONTENT_TYPE, "X-Accel-Buffering", "no"));
            }
            isWriting = true;
            lastPageHash = pageHash;
            exchange.write(
                    Unpooled.wrappedBuffer(message.asReadOnlyByteBufferList().toArray(ByteBuffer[]::new)), () -> {
                        isWriting = false;
                        release.get().run();
                        restartPingTimer();
                    });
        }

        /** An aborted exchange doesn't report its end. */
        private void abort() {
            exchange.abort();
            onDisconnect();
        }

        private void end() {
            exchange.executor().execute(this::onDisconnect);
        }

        @Override
        public void onDisconnect() {
            isOver = true;
            restartPingTimer();
            Subject subject = subscribed;
            if (subject != null) {
                subscribed = null;
                feeds.computeIfPresent(subject, (same, feed) -> {
                    feed.subscribers.remove(this);
                    return feed.subscribers.isEmpty() ? null : feed;
                });
                openStreams.remove(account.tenant());
                account.close();
                exchange.endResponse();
            }
        }
    }
}
