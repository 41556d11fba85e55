package dev.pharos.agent.sites;

import dev.pharos.agent.sites.SiteCopy.Change;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides which keys of the source are copied: the readable records of exported services, or keys of configuration
 * that have no lease. It remembers some of the others, for the link's report. Not thread-safe.
 */
final class KeySelector {
    private static final int MAX_SKIPPED = 100;
    private static final int MAX_SHOWN_CHARS = 200;

    /** A larger pair might not fit into a request together with its checkpoint, and would stop the link. */
    private static final int MAX_KEY_BYTES = 1 << 10;

    private static final int MAX_VALUE_BYTES = 1 << 20;

    private final LinkOptions options;

    /** By the prefix of each service that was too large: the size of a pair that was left out. */
    private final Map<String, Long> oversized = new HashMap<>();

    /** Why keys were left out that their writers may expect in the copy. */
    private final NavigableMap<Bytes, String> skipped = new TreeMap<>();

    KeySelector(LinkOptions options) {
        this.options = options;
    }

    /** Says which keys were left out; empty if none were. */
    String skipped() {
        if (skipped.isEmpty()) {
            return oversized.keySet().stream()
                    .findAny()
                    .map(service -> shorten(service) + " exceeded its size limit, so instances may be missing")
                    .orElse("");
        }
        String others = (skipped.size() == MAX_SKIPPED ? "at least " : "") + (skipped.size() - 1);
        return skipped.firstEntry().getValue() + (skipped.size() > 1 ? " (and " + others + " more)" : "");
    }

    /** Returns whether a service that was too large has shrunk well below its limit. */
    boolean hasRoomForSkipped(SiteCopy copy) {
        return oversized.entrySet().stream()
                .anyMatch(group -> copy.bytesOf(group.getKey()) + group.getValue() <= options.maxGroupBytes() / 4 * 3);
    }

    /** Selects from all pairs below a prefix, which come in the order of their keys. */
    Map<Bytes, Bytes> selectAll(String prefix, Iterator<KeyValue> pairs) {
        Bytes first = Bytes.fromUtf8(prefix);
        skipped.subMap(first, KeyRange.prefixEnd(first)).clear();
        oversized.keySet().removeIf(group -> group.startsWith(prefix));
        Map<Bytes, Bytes> selected = new TreeMap<>();
        long selectedBytes = 0;
        // The settings are the last key of a service, so the others wait for them.
        Map<Bytes, Bytes> waiting = new HashMap<>();
        long waitingBytes = 0;
        Optional<String> undecided = Optional.empty();
        while (pairs.hasNext()) {
            KeyValue pair = pairs.next();
            if (options.isRegistry() && options.registry().parse(pair.key()).isEmpty()) {
                continue;
            }
            Optional<String> group = Optional.of(options.groupOf(pair.key()));
            if (!group.equals(undecided)) {
                undecided.ifPresent(this::forgetUnexported);
                undecided = group;
                waiting.clear();
                waitingBytes = 0;
            }
            if (isSettings(pair.key()) && !exports(pair)) {
                continue;
            }
            long size = SiteCopy.sizeOf(pair.key(), pair.value());
            if (admits(pair, waitingBytes + size)) {
                waiting.put(pair.key().compact(), pair.value().compact());
                waitingBytes += size;
            }
            if (!options.isRegistry() || isSettings(pair.key())) {
                selected.putAll(waiting);
                selectedBytes += waitingBytes;
                SiteCopy.requireSize(options, selectedBytes);
                undecided = Optional.empty();
            }
        }
        undecided.ifPresent(this::forgetUnexported);
        return selected;
    }

    /** Of a service that isn't exported, only unreadable settings are worth a report. */
    private void forgetUnexported(String service) {
        Bytes first = Bytes.fromUtf8(service);
        skipped.subMap(first, KeyRange.prefixEnd(first)).keySet().removeIf(key -> !isSettings(key));
        oversized.remove(service);
    }

    /** Overrides get more room than instances, so that no copied instance loses the one that disables it. */
    private long limitFor(Bytes key) {
        return options.isInstance(key) ? options.maxGroupBytes() : options.maxBytes() / 2;
    }

    /** Returns the prefix of the service whose export this event starts or ends. */
    Optional<String> findExportChange(WatchEvent event, SiteCopy copy) {
        return isSettings(event.key())
                        && (event.isPut() && exports(event.keyValue()))
                                != copy.get(event.key()).isPresent()
                ? Optional.of(options.groupOf(event.key()))
                : Optional.empty();
    }

    /** Selects from the events of one revision, among which no export starts or ends. */
    List<Change> select(List<WatchEvent> events, SiteCopy copy) {
        List<Change> changes = new ArrayList<>();
        Map<String, Long> growth = new HashMap<>();
        for (WatchEvent event : events) {
            if (options.isRegistry() && !isExported(event.key(), copy)) {
                if (event.isDelete()) {
                    skipped.remove(event.key());
                }
                continue;
            }
            skipped.remove(event.key());
            String group = options.groupOf(event.key());

            Bytes value = event.keyValue().value();
            long more = SiteCopy.sizeOf(event.key(), value) - copy.sizeAt(event.key());
            if (event.isPut()
                    && admits(event.keyValue(), copy.bytesOf(group) + growth.getOrDefault(group, 0L) + more)) {
                growth.merge(group, more, Long::sum);
                changes.add(new Change(event.key(), Optional.of(value)));
            } else if (copy.get(event.key()).isPresent()) {
                changes.add(new Change(event.key(), Optional.empty()));
            }
        }
        return changes;
    }

    /** The copy has the settings of exactly the exported services. */
    private boolean isExported(Bytes key, SiteCopy copy) {
        return options.registry()
                .parse(key)
                .flatMap(parsed -> copy.get(Bytes.fromUtf8(options.registry().settingsKey(parsed.service()))))
                .isPresent();
    }

    private boolean isSettings(Bytes key) {
        return options.registry()
                .parse(key)
                .filter(parsed -> parsed.keyType() == KeyType.SETTINGS)
                .isPresent();
    }

    private boolean exports(KeyValue settings) {
        try {
            skipped.remove(settings.key());
            return FailoverPolicy.of(DiscoveryJsonCodec.decodeSettings(settings.value()))
                    .isExported();
        } catch (MalformedValueException malformed) {
            skip(settings, "cannot be decoded, so the service is not exported");
            return false;
        }
    }

    /** @param groupBytes the size of its service with this pair */
    private boolean admits(KeyValue pair, long groupBytes) {
        Optional<String> flaw;
        if (pair.key().length() > MAX_KEY_BYTES || pair.value().length() > MAX_VALUE_BYTES) {
            flaw = Optional.of("is too large: keys are limited to 1 KiB, and values to 1 MiB");
        } else if (!options.isRegistry()) {
            flaw = Optional.of("has a lease; keys with leases, such as locks and elections, are never copied")
                    .filter(any -> pair.lease() != 0);
        } else if (groupBytes > limitFor(pair.key()) && !isSettings(pair.key())) {
            oversized.put(options.groupOf(pair.key()), SiteCopy.sizeOf(pair.key(), pair.value()));
            flaw = Optional.of("makes its service larger than a quarter of --import-max-bytes");
        } else {
            flaw = findError(options.registry().parse(pair.key()).orElseThrow(), pair.value());
        }
        flaw.ifPresent(reason -> skip(pair, reason));
        return flaw.isEmpty();
    }

    private Optional<String> findError(ParsedKey key, Bytes value) {
        try {
            Object unused = switch (key.keyType()) {
                case INSTANCE ->
                    DiscoveryJsonCodec.decodeInstance(key.service(), key.id(), value)
                            .importedFrom(options.site().site());
                case OVERRIDE -> DiscoveryJsonCodec.decodeOverride(value);
                case SETTINGS -> DiscoveryJsonCodec.decodeSettings(value);
            };
            return Optional.empty();
        } catch (MalformedValueException | IllegalArgumentException malformed) {
            return Optional.of("cannot be decoded: " + shorten(String.valueOf(malformed.getMessage())));
        }
    }

    private void skip(KeyValue pair, String reason) {
        if (skipped.size() < MAX_SKIPPED) {
            skipped.put(pair.key().compact(), shorten(pair.key().toUtf8()) + " " + reason);
        }
    }

    /** Sanitizes a string that any client of the source site may have written. */
    private static String shorten(String text) {
        return TerminalText.line(text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text);
    }
}
