package dev.pharos.server.api.console.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import dev.pharos.formats.internal.RecipeKeys;
import dev.pharos.formats.internal.RecipeKeys.OwnedName;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.diagnostics.KeyText;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The page of locks, elections, queues and topics. There is no list of them, so it recognizes their keys by name, in
 * one pass over the index.
 *
 * <p>{@code filter} selects by a part of the name. {@code name} selects what an operator {@linkplain
 * RecipeKeys#isCalled may mean}, and adds the dead letters. {@code only} is {@code locks} or {@code queues}. The
 * commands use the last two, and get longer lists.
 */
final class CoordinationPage {
    private static final int MAX_CONTENDER_KEYS = 20_000;
    private static final int MAX_NAMES = 100;
    private static final int MAX_CONTENDERS = 20;
    private static final int MAX_SELECTED = 1000;
    private static final int MAX_KEY_BYTES = 1024;

    /** {@code LEASE} as in etcd, or {@code LEASE.N} as in the recipes. */
    private static final Pattern CONTENDER = Pattern.compile("(-?[0-9a-f]{1,16})(\\.\\d+)?");

    private static final Pattern QUEUE_ITEM =
            Pattern.compile("(.+)/(?:[id]/|l/\\d{14}\\.)\\d{3}\\.\\d{16}\\.[0-9a-f]{16}");
    private static final Pattern TOPIC_SEGMENT = Pattern.compile("(.+)/s/\\d{10}");
    private static final Pattern TOPIC_SUBSCRIBERS = Pattern.compile("(.+)/w/[^/]+");
    private static final Pattern RECIPE_PART = Pattern.compile("(?s).+/(read|write|claims|queue)");
    private static final int ITEM_ID_BYTES = 37;
    private static final int SEGMENT_BYTES = 10;

    private final PageRequest request;
    private final KeyReader keys;
    private final String filter;
    private final String wantedName;
    private final int maxNames;
    private final long[] leases;
    private final byte[] buffer = new byte[MAX_KEY_BYTES];
    private final Set<String> queues = new TreeSet<>();
    private final Set<String> topics = new TreeSet<>();

    /** By the prefix of their keys, without the last slash. */
    private final NavigableMap<String, List<Contender>> contenders = new TreeMap<>();

    private final List<Map.Entry<Long, JsonBuilder>> holders = new ArrayList<>();
    private final List<Map.Entry<Long, JsonBuilder>> waiters = new ArrayList<>();
    private int contenderKeys;
    private boolean isIncomplete;

    /** @param name the last part of the key, which the two keys of a writer or of a semaphore's waiter share */
    private record Contender(Bytes key, String name, long lease, long createRevision, String value) {}

    private CoordinationPage(PageRequest request) {
        this.request = request;
        this.keys = request.keys();
        this.wantedName = request.text("name");
        this.filter = wantedName.isEmpty() ? request.text("filter") : wantedName.substring(wantedName.indexOf('/') + 1);
        this.maxNames = request.text("only").isEmpty() ? MAX_NAMES : MAX_SELECTED;
        this.leases = request.member().applied().leases().unsortedIds();
        Arrays.sort(leases);
    }

    static JsonBuilder render(PageRequest request) throws InterruptedException {
        CoordinationPage page = new CoordinationPage(request);
        KeyRange range = OwnedName.parse(page.wantedName).isPresent()
                ? KeyRange.prefix(Bytes.fromUtf8(page.wantedName + "/"))
                : KeyRange.all();
        Optional<Bytes> stop = page.keys.walk(range, page::visit);
        page.addIdleQueues();
        QueueStatistics statistics = new QueueStatistics(request);
        List<JsonBuilder> locks = page.describeAll("locks", page.lockNames(stop), page::describeLock);
        List<JsonBuilder> queues = page.describeAll(
                "queues",
                page.queues,
                name -> statistics
                        .describeQueue(name, page.wantedName.isEmpty() ? 0 : page.maxNames)
                        .with("idleWorkers", page.contendersIn(name + "/w").size()));
        List<JsonBuilder> topics = page.describeAll("queues", page.topics, statistics::describeTopic);
        request.addExpiries(
                Stream.concat(page.holders.stream(), page.waiters.stream()).toList());
        return new JsonBuilder()
                .with("locks", locks)
                .with("queues", queues)
                .with("topics", topics)
                .with("isIncomplete", stop.isPresent() || page.isIncomplete);
    }

    /** Most keys are ruled out by their last bytes, without an allocation. */
    private boolean visit(IndexCursor entry) {
        int length = entry.keyLength();
        if (length > MAX_KEY_BYTES || (!entry.isLive() && !keys.isChangedLater(entry))) {
            return true;
        }
        entry.copyKeyTo(buffer, 0);
        int start = length;
        while (start > 0 && isPartOfId(buffer[start - 1])) {
            start--;
        }
        if (start < 2 || start == length || buffer[start - 1] != '/') {
            return true;
        }
        if (length - start >= ITEM_ID_BYTES) {
            addName(QUEUE_ITEM, queues, entry);
        } else if (length - start == SEGMENT_BYTES && buffer[start - 2] == 's') {
            addName(TOPIC_SEGMENT, topics, entry);
        }
        long lease = leaseAt(start, length);
        if (lease != 0 && (keys.isChangedLater(entry) || Arrays.binarySearch(leases, lease) >= 0)) {
            addContender(entry, start, lease);
        }
        return contenderKeys < MAX_CONTENDER_KEYS;
    }

    private static boolean isPartOfId(byte next) {
        return (next >= '0' && next <= '9') || (next >= 'a' && next <= 'f') || next == '.' || next == '-';
    }

    /** Returns the hexadecimal number at the start of a part of the buffer. */
    private long leaseAt(int start, int end) {
        boolean isNegative = buffer[start] == '-';
        long lease = 0;
        for (int i = isNegative ? start + 1 : start; i < end && buffer[i] >= '0'; i++) {
            lease = lease << 4 | Character.digit(buffer[i], 16);
        }
        return isNegative ? -lease : lease;
    }

    private void addName(Pattern keyPattern, Set<String> names, IndexCursor entry) {
        Matcher key = keyPattern.matcher(new String(buffer, 0, entry.keyLength(), UTF_8));
        if (key.matches()
                && isSelected(key.group(1))
                && names.size() <= maxNames
                && !names.contains(key.group(1))
                && keys.exists(entry)) {
            names.add(key.group(1));
        }
    }

    private boolean isSelected(String name) {
        return wantedName.isEmpty() ? name.contains(filter) : RecipeKeys.isCalled(name, wantedName);
    }

    private void addContender(IndexCursor entry, int nameStart, long lease) {
        String prefix = new String(buffer, 0, nameStart - 1, UTF_8);
        String name = new String(buffer, nameStart, entry.keyLength() - nameStart, UTF_8);
        // The parts of a larger recipe only make sense together.
        if (!(prefix.contains(filter) || RECIPE_PART.matcher(prefix).matches())
                || !CONTENDER.matcher(name).matches()) {
            return;
        }
        keys.get(entry.key()).filter(pair -> pair.lease() == lease).ifPresent(pair -> {
            contenderKeys++;
            contenders
                    .computeIfAbsent(prefix, first -> new ArrayList<>())
                    .add(new Contender(
                            entry.key(), name, lease, pair.createRevision(), PageRequest.shorten(pair.value())));
        });
    }

    /** An empty queue has only the keys of its idle workers. */
    private void addIdleQueues() {
        contenders.forEach((prefix, workers) -> {
            if (prefix.endsWith("/w")
                    && workers.stream()
                            .allMatch(worker ->
                                    worker.value().isEmpty() && worker.name().contains("."))) {
                queues.add(parentOf(prefix));
            }
        });
    }

    private static String parentOf(String prefix) {
        return prefix.substring(0, prefix.lastIndexOf('/'));
    }

    private List<JsonBuilder> describeAll(String part, Set<String> names, Function<String, JsonBuilder> describe) {
        List<JsonBuilder> described = new ArrayList<>();
        String only = request.text("only");
        for (String name :
                only.isEmpty() || only.equals(part) ? Sets.filter(names, this::isSelected) : Set.<String>of()) {
            if (described.size() == maxNames || request.isFull()) {
                isIncomplete = true;
                break;
            }
            described.add(describe.apply(name)
                    .with("name", request.counted(name))
                    .with("prefix", request.show(Bytes.fromUtf8(name + "/"))));
        }
        return described;
    }

    private List<Contender> contendersIn(String prefix) {
        return contenders.getOrDefault(prefix, List.of());
    }

    /** Leaves out the locks of which only some keys were read, because their waiters could look like holders. */
    private Set<String> lockNames(Optional<Bytes> stop) {
        Set<String> names = new TreeSet<>();
        for (String prefix : contenders.keySet()) {
            Matcher subscribers = TOPIC_SUBSCRIBERS.matcher(prefix);
            boolean isWorkers = (prefix.endsWith("/w") && queues.contains(parentOf(prefix)))
                    || OwnedName.parse(prefix)
                            .filter(owned -> owned.kind().matches("queues|topics"))
                            .isPresent();
            if (!isWorkers && !(subscribers.matches() && topics.contains(subscribers.group(1)))) {
                names.add(isPartOfLargerRecipe(prefix) ? parentOf(prefix) : prefix);
            }
        }
        names.removeIf(name -> {
            KeyRange range = KeyRange.prefix(Bytes.fromUtf8(name + "/"));
            return !request.viewer().may(Access.READ, range)
                    || stop.filter(range::contains).isPresent();
        });
        return names;
    }

    /** Only the recipes' own values distinguish a read lock from a plain lock whose name ends in {@code /read}. */
    private boolean isPartOfLargerRecipe(String prefix) {
        String last = prefix.substring(prefix.lastIndexOf('/') + 1);
        if (!prefix.contains("/") || !contendersIn(prefix).get(0).name().contains(".")) {
            return false;
        }
        return switch (last) {
            case "read", "waiters" -> true;
            case "write" -> contenders.containsKey(parentOf(prefix) + "/read");
            case "claims", "queue" -> contendersIn(prefix).get(0).value().matches("\\d+ pid .*");
            default -> false;
        };
    }

    /** A plain lock of the same name excludes readers and writers, so its contenders count as writers. */
    private JsonBuilder describeReadWriteLock(String name) {
        List<Contender> queue = inOrder(name, name + "/read");
        Set<String> writers = Sets.union(namesIn(name + "/write"), namesIn(name));
        long readers =
                queue.stream().takeWhile(each -> !writers.contains(each.name())).count();
        return describe(
                "read-write-lock",
                queue,
                index -> index < Math.max(1, readers),
                writers,
                holder -> under(writers.contains(holder.name()) ? name : name + "/write"));
    }

    private JsonBuilder describeLock(String name) {
        if (contenders.containsKey(name + "/read") && isPartOfLargerRecipe(name + "/read")) {
            return describeReadWriteLock(name);
        }
        if (contenders.containsKey(name)) {
            List<Contender> queue = inOrder(name);
            boolean isLock = OwnedName.parse(name)
                    .map(owned -> !owned.kind().equals("elections"))
                    .orElseGet(() -> queue.stream()
                            .allMatch(each ->
                                    each.value().isEmpty() || each.value().startsWith("pid ")));
            // A contender waits for all older keys with its prefix: also for data, and for locks whose names continue
            // it.
            Optional<Bytes> blocker = keys.findOlder(under(name), queue.get(0).createRevision());
            return describe(
                            isLock ? "lock" : "election",
                            queue,
                            index -> index == 0 && blocker.isEmpty(),
                            Set.of(),
                            holder -> under(name))
                    .with("blockedBy", blocker.map(request::show));
        }
        if (contenders.containsKey(name + "/waiters")) {
            return describe("barrier", inOrder(name + "/waiters"), index -> false, Set.of(), holder -> under(name));
        }
        List<Contender> claims = inOrder(name + "/claims");
        Set<String> waiting = namesIn(name + "/queue");
        IntPredicate isHolder = index -> !waiting.contains(claims.get(index).name());
        return describe(
                        "semaphore",
                        claims,
                        isHolder,
                        Set.of(),
                        holder -> KeyRange.single(Bytes.fromUtf8(name + "/queue/" + holder.name())))
                .with(
                        "permits",
                        keys.get(Bytes.fromUtf8(name + "/limit")).map(limit -> request.excerpt(limit.value())));
    }

    private static KeyRange under(String name) {
        return KeyRange.prefix(Bytes.fromUtf8(name + "/"));
    }

    private List<Contender> inOrder(String... prefixes) {
        return Stream.of(prefixes)
                .flatMap(prefix -> contendersIn(prefix).stream())
                .sorted(Comparator.comparingLong(Contender::createRevision))
                .toList();
    }

    private Set<String> namesIn(String prefix) {
        return contendersIn(prefix).stream().map(Contender::name).collect(Collectors.toSet());
    }

    /** @param awaited returns the keys whose deletion has let a holder in */
    private JsonBuilder describe(
            String kind,
            List<Contender> queue,
            IntPredicate isHolder,
            Set<String> writers,
            Function<Contender, KeyRange> awaited) {
        List<JsonBuilder> shown = new ArrayList<>();
        for (int i = 0; i < Math.min(queue.size(), wantedName.isEmpty() ? MAX_CONTENDERS : MAX_SELECTED); i++) {
            Contender contender = queue.get(i);
            JsonBuilder json = new JsonBuilder()
                    .with("key", KeyText.encode(contender.key()))
                    .with("value", contender.value())
                    .with("isHolder", isHolder.test(i))
                    .with("isWriter", writers.contains(contender.name()))
                    .with("isWritable", request.viewer().mayWrite(contender.key()))
                    .with("fencingToken", contender.createRevision())
                    .with("requested", request.timeOf(contender.createRevision()))
                    .with("user", request.member().applied().leases().ownerOf(contender.lease()))
                    .with("lease", LeaseExpiries.text(contender.lease()));
            if (isHolder.test(i)) {
                addAcquisition(json, contender, awaited.apply(contender));
            }
            request.counted(json.toString());
            (isHolder.test(i) ? holders : waiters).add(Map.entry(contender.lease(), json));
            shown.add(json);
        }
        long holderCount = IntStream.range(0, queue.size()).filter(isHolder).count();
        return new JsonBuilder()
                .with("kind", kind)
                .with("contenders", shown)
                .with("holders", holderCount)
                .with("waiters", queue.size() - holderCount);
    }

    /**
     * No key is written when a waiter becomes the holder, so the time is that of the last deletion of a key that it
     * waited for. If that deletion may be compacted, only an upper bound is known.
     */
    private void addAcquisition(JsonBuilder json, Contender holder, KeyRange awaited) {
        long start = Math.max(holder.createRevision(), keys.compactRevision());
        KeyReader then = keys.at(start);
        long[] acquired = {0};
        Optional<Bytes> stop = then.walk(awaited, entry -> {
            long created = then.isChangedLater(entry) ? then.createRevisionOf(entry) : 0;
            if (created != 0 && created <= holder.createRevision()) {
                acquired[0] = Math.max(
                        acquired[0], keys.firstDeletionAfter(entry.key(), start).orElse(0));
            }
            return true;
        });
        if (stop.isEmpty()) {
            boolean isExact = acquired[0] > 0 || start == holder.createRevision();
            json.with(isExact ? "acquired" : "acquiredBefore", request.timeOf(Math.max(start, acquired[0])));
        }
    }
}
