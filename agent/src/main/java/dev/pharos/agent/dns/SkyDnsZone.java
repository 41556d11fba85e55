package dev.pharos.agent.dns;

import com.google.common.collect.Lists;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.proto.raftpb.Entry;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.MXRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * The records that SkyDNS and CoreDNS' plugin {@code etcd} read: JSON under the reversed labels of their names, such as
 * {@code /skydns/org/example/db/1}. A name has the records of all keys below its own, or else that of its own key.
 *
 * @param keys a copy of all keys below {@code path}, which has no slash at its end
 */
public record SkyDnsZone(Name origin, String path, PrefixCache keys, DnsOptions options) implements DnsZone {
    private static final Set<String> WILDCARDS = Set.of("*", "any");
    private static final int DEFAULT_PRIORITY = 10;
    private static final int DEFAULT_WEIGHT = 100;

    /** The value of one key, and the name that the key stands for. */
    private record Item(Name name, JsonObject json) {
        String text(String field) {
            return json.has(field) ? json.get(field).getAsString() : "";
        }

        int number(String field, int absent) {
            return json.has(field) && json.get(field).getAsInt() != 0
                    ? json.get(field).getAsInt()
                    : absent;
        }
    }

    /** Returns the key that stands for a name. */
    static String keyOf(String path, Name name) {
        return path + "/" + String.join("/", Lists.reverse(DnsRecords.labelsBefore(name, Name.root)));
    }

    private Duration age() {
        return keys.snapshot().revision() > 0 ? keys.age() : NEVER_FILLED;
    }

    @Override
    public Answer lookUp(Name name, int type) {
        Duration age = age();
        // The records of the domain itself have a separate prefix, because all other records are also below it.
        List<KeyValue> pairs = find(keyOf(path, name) + (name.equals(origin) ? "/dns/apex" : ""));
        if (pairs.isEmpty() && !name.equals(origin)) {
            return Answer.noSuchName(age);
        }
        List<Entry> entries = toEntries(pairs, item -> toEntry(name, type, item));
        List<Entry> direct = entries.stream()
                .filter(entry -> entry.record().getType() != Type.CNAME)
                .toList();
        // A name with an alias has nothing else, and only one alias.
        return Answer.of(direct.isEmpty() ? entries.stream().limit(1).toList() : withLowestTtl(direct), age);
    }

    /** The records of a name and a type must have one TTL (RFC 2181). */
    private static List<Entry> withLowestTtl(List<Entry> entries) {
        long ttl = entries.stream()
                .mapToLong(entry -> entry.record().getTTL())
                .min()
                .orElseThrow();
        return entries.stream()
                .map(entry -> {
                    Record record = entry.record();
                    return new Entry(
                            Record.newRecord(
                                    record.getName(), record.getType(), DClass.IN, ttl, record.rdataToWireCanonical()),
                            entry.additional());
                })
                .toList();
    }

    private List<KeyValue> find(String key) {
        PrefixSnapshot snapshot = keys.snapshot();
        List<String> pattern = List.of(key.split("/", -1));
        List<String> fixed =
                pattern.stream().takeWhile(part -> !WILDCARDS.contains(part)).toList();
        List<KeyValue> below = snapshot.withPrefix(String.join("/", fixed) + "/").stream()
                .filter(pair -> fixed.size() == pattern.size()
                        || matches(pair.key().toUtf8().split("/", -1), pattern))
                .toList();
        return below.isEmpty() ? snapshot.get(key).stream().toList() : below;
    }

    private static boolean matches(String[] parts, List<String> pattern) {
        return parts.length >= pattern.size()
                && IntStream.range(0, pattern.size())
                        .allMatch(i -> WILDCARDS.contains(pattern.get(i))
                                || pattern.get(i).equals(parts[i]));
    }

    /** Returns the different records of some keys, in a random order. */
    private List<Entry> toEntries(List<KeyValue> pairs, Function<Item, Optional<Entry>> toEntry) {
        List<KeyValue> shuffled = new ArrayList<>(pairs);
        Collections.shuffle(shuffled, ThreadLocalRandom.current());
        Set<Record> seen = new HashSet<>();
        return shuffled.stream()
                .flatMap(pair -> decode(pair, toEntry).stream())
                .filter(entry -> seen.add(entry.record()))
                .limit(options.answerLimit())
                .toList();
    }

    /** One malformed value must not hide the other records of a name. */
    private Optional<Entry> decode(KeyValue pair, Function<Item, Optional<Entry>> toEntry) {
        try {
            List<String> labels = Lists.reverse(
                    List.of(pair.key().toUtf8().substring(path.length() + 1).split("/")));
            JsonObject json = JsonParser.parseString(pair.value().toUtf8()).getAsJsonObject();
            return DnsRecords.parseName(String.join(".", labels)).flatMap(name -> toEntry.apply(new Item(name, json)));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    private long ttlOf(Item item) {
        return item.number("ttl", (int) options.ttl().toSeconds());
    }

    private Optional<Entry> toEntry(Name name, int type, Item item) {
        long ttl = ttlOf(item);
        if (type == Type.TXT) {
            return Optional.of(item.text("text"))
                    .filter(text -> !text.isEmpty())
                    .map(text -> Entry.of(DnsRecords.text(name, ttl, List.of(text))));
        }
        if (item.text("host").isEmpty()) {
            return Optional.empty();
        }
        Optional<InetAddress> address = DnsRecords.parseAddress(item.text("host"));
        Name target = address.isPresent()
                ? new Name(item.name(), item.number("targetstrip", 0))
                : DnsRecords.parseName(item.text("host")).orElseThrow();
        List<Record> additional = address.map(found -> DnsRecords.address(target, ttl, found)).stream()
                .toList();
        int priority = item.number("priority", DEFAULT_PRIORITY);
        return switch (type) {
            case Type.SRV -> {
                int weight = item.number("weight", DEFAULT_WEIGHT);
                Record srv = new SRVRecord(name, DClass.IN, ttl, priority, weight, item.number("port", 0), target);
                yield Optional.of(new Entry(srv, additional));
            }
            case Type.MX ->
                Optional.of(new Entry(new MXRecord(name, DClass.IN, ttl, priority, target), additional))
                        .filter(mail -> item.text("mail").equals("true"));
            case Type.A, Type.AAAA, Type.CNAME ->
                address.isEmpty()
                        ? Optional.of(Entry.of(new CNAMERecord(name, DClass.IN, ttl, target)))
                        : address.filter(found -> DnsRecords.fits(found, type))
                                .map(found -> Entry.of(DnsRecords.address(name, ttl, found)));
            default -> Optional.empty();
        };
    }

    @Override
    public Answer lookUpReverse(Name name) {
        List<KeyValue> pairs = DnsRecords.parseReverse(name).isPresent() ? find(keyOf(path, name)) : List.of();
        return Answer.of(
                toEntries(
                        pairs,
                        item -> DnsRecords.parseName(item.text("host"))
                                .map(target -> Entry.of(new PTRRecord(name, DClass.IN, ttlOf(item), target)))),
                age());
    }
}
