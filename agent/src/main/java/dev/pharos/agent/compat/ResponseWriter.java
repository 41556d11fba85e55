package dev.pharos.agent.compat;

import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.runtime.http.HttpService.Reply;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Buffers the body of a response, and rejects the request before the body can fill the heap. */
public final class ResponseWriter extends Writer {
    private static final System.Logger LOG = System.getLogger(ResponseWriter.class.getName());
    private static final long MAX_LENGTH = AgentMemoryPlan.MAX_RESPONSE_BYTES;
    private static final int TOO_LARGE = 507;

    /**
     * A list that is too long because of many ordinary services fails, so that clients keep the list that they have.
     */
    private static final long MIN_TRUNCATED_LENGTH = MAX_LENGTH / 32;

    private final StringBuilder text = new StringBuilder();

    /**
     * Renders a list of instances. If it is too long, the services that take the most of it are truncated, so that one
     * service cannot make the list fail for all. The header {@code X-Pharos-Truncated} then has their number.
     *
     * @param lengthOf returns the approximate rendered length of an instance
     */
    public static <T> Reply renderTruncating(
            List<T> instances,
            Function<T, String> serviceOf,
            ToIntFunction<T> lengthOf,
            Function<List<T>, Reply> render) {
        List<T> kept = instances;
        Set<String> truncated = new TreeSet<>();
        // The lengths are estimates, so a list that is still too long is cut further.
        for (long room = MAX_LENGTH - MAX_LENGTH / 8; ; room /= 2) {
            try {
                Reply reply = render.apply(kept);
                if (truncated.isEmpty()) {
                    return reply;
                }
                LOG.log(
                        System.Logger.Level.WARNING,
                        "truncated a response that exceeds the size limit; instances of these services were omitted:"
                                + " {0}",
                        truncated.stream().limit(10).toList());
                return markTruncated(reply, truncated.size());
            } catch (HttpStatusException rejected) {
                if (rejected.status() != TOO_LARGE || room < MAX_LENGTH / 16) {
                    throw rejected;
                }
            }
            kept = cut(kept, serviceOf, lengthOf, room, truncated);
        }
    }

    /** Truncates all services to the largest length at which they fit together, and records the truncated services. */
    private static <T> List<T> cut(
            List<T> instances,
            Function<T, String> serviceOf,
            ToIntFunction<T> lengthOf,
            long room,
            Set<String> truncated) {
        long[] lengths = instances.stream().mapToLong(lengthOf::applyAsInt).toArray();
        Map<String, Long> sums = new HashMap<>();
        long[] ends = new long[lengths.length];
        Arrays.setAll(ends, i -> sums.merge(serviceOf.apply(instances.get(i)), lengths[i], Long::sum));
        List<Long> ascending = sums.values().stream().sorted().toList();
        long cap = Long.MAX_VALUE;
        long left = room;
        for (int i = 0; i < ascending.size() && cap == Long.MAX_VALUE; i++) {
            long share = left / (ascending.size() - i);
            cap = ascending.get(i) > share ? Math.max(share, MIN_TRUNCATED_LENGTH) : cap;
            left -= ascending.get(i);
        }
        List<T> kept = new ArrayList<>();
        for (int i = 0; i < ends.length; i++) {
            if (ends[i] <= cap) {
                kept.add(instances.get(i));
            } else {
                truncated.add(serviceOf.apply(instances.get(i)));
            }
        }
        return kept;
    }

    /** Tells the client that a response lacks instances of some services. */
    public static Reply markTruncated(Reply reply, int services) {
        return reply.with(Map.of("X-Pharos-Truncated", Integer.toString(services)));
    }

    @Override
    public void write(char[] characters, int offset, int length) {
        requireRoom(length);
        text.append(characters, offset, length);
    }

    @Override
    public void write(String more, int offset, int length) {
        requireRoom(length);
        text.append(more, offset, offset + length);
    }

    @Override
    public void write(String more) {
        write(more, 0, more.length());
    }

    public void writeAll(String start, Stream<String> items, String separator, String end) {
        write(start);
        int first = text.length();
        items.forEachOrdered(item -> {
            write(text.length() > first ? separator : "");
            write(item);
        });
        write(end);
    }

    private void requireRoom(int length) {
        if (text.length() + length > MAX_LENGTH) {
            throw new HttpStatusException(
                    TOO_LARGE,
                    "the response would exceed the limit of " + MAX_LENGTH
                            + " bytes; request less data, or give the agent a larger heap");
        }
    }

    public Reply toReply(String contentType) {
        return Reply.of(200, contentType, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
