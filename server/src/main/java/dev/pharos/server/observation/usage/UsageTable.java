package dev.pharos.server.observation.usage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CaseFormat;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Sums by user, address and prefix. When a dimension has too many names, the half with the least usage is evicted.
 * Large sums are therefore exact or slightly too low, and small sums may be missing. Not thread-safe.
 *
 * <p>The names of prefixes have one character for each byte.
 */
public final class UsageTable {
    private static final int MAX_NAME_LENGTH = 128;
    private static final int SMALL_CALL_BYTES = 4096;

    /** What is summed. */
    public enum Measure {
        CALLS,
        WRITES,
        BYTES_WRITTEN,
        BYTES_READ,
        REJECTED,
        WATCHES,
        LEASES,
        UNUSED_LEASES,
        KEYS,
        LIVE_BYTES,
        HISTORY_BYTES,
        /** Calls that lacked a permission. */
        DENIED;

        /** Returns the name in JSON. */
        public String label() {
            return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name());
        }
    }

    /** The kind of a name. Top-level prefixes are kept apart from their many sub-prefixes, which would evict them. */
    public enum Dimension {
        USER,
        ADDRESS,
        /** A top-level prefix: a key up to its first slash, not counting a leading one; empty if it has none. */
        TOP_PREFIX,
        /** A key up to the slash after its top-level prefix, or the whole key if there is no such slash. */
        PART
    }

    private final int maxNames;
    private int ignoredCalls;
    private final Map<Dimension, Map<String, Usage>> sums = new EnumMap<>(Dimension.class);

    /** @param maxNames for each dimension */
    public UsageTable(int maxNames) {
        this.maxNames = maxNames;
    }

    /** Returns the names of a dimension with their sums, which the caller must not change. */
    public Map<String, Usage> rows(Dimension dimension) {
        return sums.computeIfAbsent(dimension, first -> new HashMap<>());
    }

    public void add(Dimension dimension, String name, Usage amounts) {
        Map<String, Usage> rows = rows(dimension);
        String shortName = name.length() > MAX_NAME_LENGTH ? name.substring(0, MAX_NAME_LENGTH) : name;
        Usage row = rows.get(shortName);
        if (row == null) {
            if (rows.size() >= maxNames) {
                // Eviction costs more than all other counting, and a frequently used name will recur.
                if (isOneSmallCall(amounts) && ++ignoredCalls % (4 * maxNames) != 0) {
                    return;
                }
                keepHeaviest(rows, maxNames / 2);
            }
            row = new Usage();
            rows.put(shortName, row);
        }
        row.add(amounts);
    }

    private static boolean isOneSmallCall(Usage amounts) {
        return amounts.get(Measure.CALLS) == 1
                && amounts.get(Measure.BYTES_WRITTEN) + amounts.get(Measure.BYTES_READ) < SMALL_CALL_BYTES;
    }

    /** Adds to a user and an address, unless their names are empty. */
    public void addToClient(String user, String address, Usage amounts) {
        if (!user.isEmpty()) {
            add(Dimension.USER, user, amounts);
        }
        if (!address.isEmpty()) {
            add(Dimension.ADDRESS, address, amounts);
        }
    }

    /** Adds to the top-level prefix of a key, and to its sub-prefix. */
    public void addToKey(ByteString key, Usage amounts) {
        String start = (key.size() > MAX_NAME_LENGTH ? key.substring(0, MAX_NAME_LENGTH) : key).toString(ISO_8859_1);
        int prefixEnd = start.indexOf('/', 1) + 1;
        add(Dimension.TOP_PREFIX, start.substring(0, prefixEnd), amounts);
        if (prefixEnd < start.length()) {
            int partEnd = prefixEnd == 0 ? 0 : start.indexOf('/', prefixEnd) + 1;
            add(Dimension.PART, partEnd == 0 ? start : start.substring(0, partEnd), amounts);
        }
    }

    public void addAll(UsageTable other) {
        other.sums.forEach((dimension, rows) -> rows.forEach((name, row) -> add(dimension, name, row)));
    }

    /** Returns a copy with the heaviest names of each dimension. */
    public UsageTable heaviest(int count) {
        UsageTable copy = new UsageTable(maxNames);
        copy.addAll(this);
        copy.sums.values().forEach(rows -> keepHeaviest(rows, count));
        return copy;
    }

    /** Clients that keep using new keys make this run often, so it sorts only numbers. */
    private static void keepHeaviest(Map<String, Usage> rows, int count) {
        int surplus = rows.size() - count;
        if (surplus <= 0) {
            return;
        }
        double[] weights = rows.values().stream()
                .mapToDouble(Usage.weightAmong(rows.values()))
                .toArray();
        double[] ascending = weights.clone();
        Arrays.sort(ascending);
        double threshold = ascending[surplus - 1];
        int ties = 0;
        while (ties < surplus && ascending[surplus - 1 - ties] == threshold) {
            ties++;
        }
        Iterator<Usage> next = rows.values().iterator();
        for (double weight : weights) {
            next.next();
            if (weight < threshold || (weight == threshold && ties-- > 0)) {
                next.remove();
            }
        }
    }

    /** Returns rows with the greatest weight first. */
    public static List<Map.Entry<String, Usage>> sorted(Map<String, Usage> rows, ToDoubleFunction<Usage> weight) {
        record Weighed(Map.Entry<String, Usage> row, double weight) {}
        return rows.entrySet().stream()
                .map(row -> new Weighed(Map.entry(row.getKey(), row.getValue()), weight.applyAsDouble(row.getValue())))
                .sorted(Comparator.comparingDouble(Weighed::weight).reversed())
                .map(Weighed::row)
                .toList();
    }
}
