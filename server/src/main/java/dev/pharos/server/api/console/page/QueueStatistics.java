package dev.pharos.server.api.console.page;

import dev.pharos.formats.internal.MessageEnvelope;
import dev.pharos.formats.internal.QueuePrefixes;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes work queues with their dead letters, and topics with the lag of their groups. */
record QueueStatistics(PageRequest request) {
    private static final int MAX_REASON_BYTES = 2000;
    private static final int MAX_GROUPS = 100;
    private static final Pattern OFFSET = Pattern.compile("\\d{1,18}");

    /** A consumer group, and the messages after its offset. */
    private static final class Group {
        final String name;
        final long offset;
        long lag;
        long oldestRevision = Long.MAX_VALUE;

        Group(String name, long offset) {
            this.name = name;
            this.offset = offset;
        }
    }

    private static KeyRange rangeOf(String prefix) {
        return KeyRange.prefix(Bytes.fromUtf8(prefix));
    }

    private OptionalLong count(String prefix) {
        return request.keys().count(rangeOf(prefix));
    }

    /** @param maxDeadLetters how many to list; 0 for none */
    JsonBuilder describeQueue(String name, int maxDeadLetters) {
        OptionalLong items = count(name + QueuePrefixes.ITEMS);
        OptionalLong claimed = count(name + QueuePrefixes.CLAIMS);
        JsonBuilder json = new JsonBuilder()
                .with("claimed", claimed)
                .with("delayed", count(name + QueuePrefixes.DELAYED))
                .with("dead", count(name + QueuePrefixes.DEAD));
        if (items.isPresent() && claimed.isPresent()) {
            json.with("waiting", Math.max(0, items.getAsLong() - claimed.getAsLong()));
        }
        return maxDeadLetters > 0 ? json.with("deadLetters", deadLetters(name, maxDeadLetters)) : json;
    }

    private List<JsonBuilder> deadLetters(String queue, int limit) {
        List<JsonBuilder> letters = new ArrayList<>();
        String prefix = queue + QueuePrefixes.DEAD;
        request.keys().scan(rangeOf(prefix), pair -> {
            String id = pair.key().toUtf8().substring(prefix.length());
            Bytes reasonKey = Bytes.fromUtf8(queue + QueuePrefixes.REASONS + id);
            Bytes reason =
                    request.keys().get(reasonKey).map(EncodedKeyValue::value).orElse(Bytes.EMPTY);
            letters.add(new JsonBuilder()
                    .with("id", request.counted(id))
                    .with("time", request.timeOf(pair.modRevision()))
                    .with("revision", pair.modRevision())
                    .with(
                            "value",
                            request.excerpt(MessageEnvelope.decode(pair.value()).value()))
                    .with(
                            "error",
                            request.counted(reason.slice(0, Math.min(reason.length(), MAX_REASON_BYTES))
                                    .toUtf8()))
                    .with("isWritable", request.viewer().mayWrite(pair.key()))
                    .with(
                            "keys",
                            new JsonBuilder()
                                    .with("dead", request.show(pair.key()))
                                    .with("reason", request.show(reasonKey))
                                    .with("item", request.show(Bytes.fromUtf8(queue + QueuePrefixes.ITEMS + id)))
                                    .with("additions", request.show(Bytes.fromUtf8(queue + QueuePrefixes.ADDITIONS)))));
            return letters.size() < limit && !request.isFull();
        });
        return letters;
    }

    /** The offset of a message is its revision, so the index alone tells which messages a group has not received. */
    JsonBuilder describeTopic(String name) {
        List<Group> groups = groupsOf(name);
        KeyReader keys = request.keys();
        Optional<Bytes> stop = groups.isEmpty()
                ? Optional.empty()
                : keys.walk(rangeOf(name + "/m/"), entry -> {
                    long offset = keys.createRevisionOf(entry);
                    for (Group group : groups) {
                        if (offset > group.offset) {
                            group.lag++;
                            group.oldestRevision = Math.min(group.oldestRevision, offset);
                        }
                    }
                    return true;
                });
        List<JsonBuilder> described = new ArrayList<>();
        for (Group group : groups) {
            JsonBuilder json = new JsonBuilder()
                    .with("name", request.counted(group.name))
                    .with("offset", group.offset)
                    .with("subscribers", count(name + "/w/" + group.name + "/"));
            if (stop.isEmpty()) {
                json.with("lag", group.lag)
                        .with(
                                "oldestUnread",
                                group.lag == 0 ? OptionalLong.empty() : request.timeOf(group.oldestRevision));
            }
            described.add(json);
        }
        return new JsonBuilder()
                .with("messages", count(name + "/m/"))
                .with("groupCount", count(name + "/g/"))
                .with("groups", described);
    }

    private List<Group> groupsOf(String topic) {
        String prefix = topic + "/g/";
        List<Group> groups = new ArrayList<>();
        request.keys().scan(rangeOf(prefix), pair -> {
            Matcher offset = OFFSET.matcher(PageRequest.shorten(pair.value()));
            if (offset.lookingAt()) {
                String name = PageRequest.shorten(
                        pair.key().slice(Bytes.fromUtf8(prefix).length()));
                groups.add(new Group(name, Long.parseLong(offset.group())));
            }
            return groups.size() < MAX_GROUPS && !request.keys().isOutOfTime();
        });
        return groups;
    }
}
