package dev.pharos.server.api.console.page;

import com.google.common.collect.Lists;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.StoredLease;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The page of the leases, in the order of their ids. A user without the role root only sees leases with keys, and only
 * if it may read all of them, as with the calls of the API. For the past, it sees the leases of the keys that it may
 * read.
 */
final class LeasesPage {
    private static final int MAX_LEASES = 50;
    private static final int KEYS_IN_LIST = 3;
    private static final int KEYS_OF_ONE_LEASE = 500;

    private final PageRequest request;
    private final KeyReader keys;
    private final LeaseStore store;
    private final OptionalLong selected;

    /** The leases to show, and the first lease of the next page, if any. */
    private final NavigableMap<Long, LeaseKeys> leases = new TreeMap<>();

    private boolean isIncomplete;

    /** The number of a lease's keys, and the first of them. */
    private static final class LeaseKeys {
        final NavigableSet<Bytes> first = new TreeSet<>();
        long count;

        void add(Bytes key, int limit) {
            count++;
            first.add(key);
            if (first.size() > limit) {
                first.pollLast();
            }
        }
    }

    private LeasesPage(PageRequest request) {
        this.request = request;
        this.keys = request.keys();
        this.store = request.member().applied().leases();
        this.selected = id(request, "lease");
    }

    private static OptionalLong id(PageRequest request, String parameter) {
        String text = request.text(parameter).strip();
        try {
            return text.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text, 16));
        } catch (NumberFormatException malformed) {
            throw new PageException(
                    400,
                    "invalid lease ID \"" + text
                            + "\": expected up to 16 hexadecimal digits, such as 694d9b3ce2a4f50c");
        }
    }

    static JsonBuilder render(PageRequest request) throws InterruptedException {
        LeasesPage page = new LeasesPage(request);
        long from = page.selected.orElse(id(request, "from").orElse(Long.MIN_VALUE));
        long to = page.selected.orElse(Long.MAX_VALUE);
        if (request.isPast()) {
            page.findInKeys(from, to);
        } else {
            page.findInStore(from, to);
        }
        List<Map.Entry<Long, JsonBuilder>> shown = page.leases.entrySet().stream()
                .limit(MAX_LEASES)
                .map(lease -> Map.entry(lease.getKey(), page.describe(lease.getKey(), lease.getValue())))
                .toList();
        request.addExpiries(shown);
        Optional<Long> next = page.leases.keySet().stream().skip(MAX_LEASES).findFirst();
        boolean showsCount = request.viewer().isRoot() && !request.isPast();
        return new JsonBuilder()
                .with("leases", Lists.transform(shown, Map.Entry::getValue))
                .with("next", next.map(LeaseExpiries::text))
                .with("count", Optional.of(page.store.size()).filter(all -> showsCount))
                .with("isIncomplete", page.isIncomplete);
    }

    private int keyLimit() {
        return selected.isPresent() ? KEYS_OF_ONE_LEASE : KEYS_IN_LIST;
    }

    private void findInStore(long from, long to) {
        long[] ids = Arrays.stream(store.unsortedIds())
                .filter(id -> id >= from && id <= to)
                .sorted()
                .toArray();
        for (int i = 0; i < ids.length && leases.size() <= MAX_LEASES && !isIncomplete; i++) {
            List<Bytes> attached = store.unsortedKeysOf(ids[i]);
            if (request.viewer().isRoot()
                    || (!attached.isEmpty()
                            && attached.stream()
                                    .allMatch(key -> request.viewer().may(Access.READ, KeyRange.single(key))))) {
                LeaseKeys lease = new LeaseKeys();
                attached.forEach(key -> lease.add(key, keyLimit()));
                leases.put(ids[i], lease);
            }
            isIncomplete = keys.isOutOfTime();
        }
    }

    /** Leases have no history, but their keys do. A key that hasn't changed since still has the same lease. */
    private void findInKeys(long from, long to) {
        Optional<Bytes> stop = keys.walk(KeyRange.all(), entry -> {
            long id = keys.isChangedLater(entry)
                    ? keys.get(entry.key()).map(EncodedKeyValue::lease).orElse(0L)
                    : entry.isLive() ? store.leaseOf(entry.key()) : 0;
            if (id != 0 && id >= from && id <= to) {
                leases.computeIfAbsent(id, first -> new LeaseKeys()).add(entry.key(), keyLimit());
                if (leases.size() > MAX_LEASES + 1) {
                    leases.pollLastEntry();
                }
            }
            return true;
        });
        isIncomplete = stop.isPresent();
    }

    private JsonBuilder describe(long id, LeaseKeys lease) {
        boolean showsTtl = !request.isPast() || request.viewer().isRoot();
        return new JsonBuilder()
                .with("id", LeaseExpiries.text(id))
                .with("ttl", store.find(id).map(StoredLease::ttlSeconds).filter(ttl -> showsTtl))
                .with("keyCount", lease.count)
                .with(
                        "keys",
                        lease.first.stream()
                                .takeWhile(key -> !request.isFull())
                                .map(request::show)
                                .toList())
                .with("isWritable", lease.first.stream().allMatch(request.viewer()::mayWrite));
    }
}
