package dev.pharos.agent.front;

import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.internal.program.HttpService.Reply;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Collects the text of an answer, and refuses the request before that fills the heap. */
public final class AnswerWriter extends Writer {
    private static final System.Logger LOG = System.getLogger(AnswerWriter.class.getName());
    private static final long MAX_LENGTH = AgentMemoryPlan.MAX_ANSWER_BYTES;
    private static final int TOO_LARGE = 507;

    /** What one service may take of a list that is too long otherwise. */
    private static final long MAX_SERVICE_LENGTH = MAX_LENGTH / 8;

    private final StringBuilder text = new StringBuilder();

    /**
     * Renders a list of instances. If it is too long, the services that take the most of it are truncated, so that one
     * service cannot make the list fail for all. The header {@code X-Pharos-Truncated} then has their number.
     *
     * @param lengthOf returns about how long the text of an instance is
     */
    public static <T> Reply renderTruncating(
            List<T> instances,
            Function<T, String> serviceOf,
            ToIntFunction<T> lengthOf,
            Function<List<T>, Reply> render) {
        try {
            return render.apply(instances);
        } catch (RefusedException refused) {
            if (refused.status() != TOO_LARGE) {
                throw refused;
            }
        }
        Map<String, Long> lengths = new HashMap<>();
        Set<String> truncated = new TreeSet<>();
        List<T> kept = new ArrayList<>();
        for (T instance : instances) {
            String service = serviceOf.apply(instance);
            if (!truncated.contains(service)
                    && lengths.merge(service, (long) lengthOf.applyAsInt(instance), Long::sum) <= MAX_SERVICE_LENGTH) {
                kept.add(instance);
            } else {
                truncated.add(service);
            }
        }
        Reply reply = render.apply(kept);
        LOG.log(
                System.Logger.Level.WARNING,
                "a list is too long for the memory of the agent, and lacks instances of these services: {0}",
                truncated.stream().limit(10).toList());
        return reply.with(Map.of("X-Pharos-Truncated", Integer.toString(truncated.size())));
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
            throw new RefusedException(
                    TOO_LARGE,
                    "the answer would have more than " + MAX_LENGTH
                            + " bytes; ask for less, or give the agent a larger heap");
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
