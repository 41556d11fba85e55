package dev.pharos.server.api.console.page;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.budget.JsonSize;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.network.http.json.ProtobufJsonWriter;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The configuration of an application: its files, versions and the reports of its readers. A change is planned here,
 * and the browser writes it with its user's permissions.
 */
final class ConfigPage {
    private static final int MAX_READ_BYTES = 8 << 20;
    private static final int MAX_PLAN_BYTES = 2 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 200;
    private static final int MAX_ROWS = 1000;
    private static final int SHOWN_KEYS = 5;

    private final PageRequest request;
    private final ConfigKeys layout;
    private long readBytes;

    private ConfigPage(PageRequest request, String root, String application) {
        this.request = request;
        this.layout = new ConfigKeys(
                root.isEmpty() ? ConfigKeys.DEFAULT_ROOT : root,
                application.isEmpty() ? ConfigKeys.SHARED_APPLICATION : application);
    }

    static JsonBuilder render(PageRequest request) {
        String application = request.key("application").toUtf8();
        if (application.contains("/")) {
            throw new PageException(400, "the name of an application must not contain a slash");
        }
        ConfigPage page = new ConfigPage(request, request.key("prefix").toUtf8(), application);
        JsonBuilder content;
        try {
            content = page.describe(page.read());
        } catch (IllegalStateException unavailable) {
            content = new JsonBuilder().with("problem", String.valueOf(unavailable.getMessage()));
        }
        return content.with("prefix", page.layout.prefix())
                .with("application", page.layout.application())
                .with("applications", page.applications());
    }

    /** Reads one key of each application that the user may see. */
    private List<String> applications() {
        Set<String> names = new LinkedHashSet<>(List.of(ConfigKeys.SHARED_APPLICATION, layout.application()));
        KeyRange rest = range(layout.root());
        for (int step = 0;
                step < MAX_ROWS && !request.isFull() && !request.keys().isOutOfTime();
                step++) {
            Optional<Bytes> next =
                    request.keys().walk(rest, entry -> !request.keys().exists(entry));
            if (next.isEmpty()) {
                break;
            }
            String path = next.get().toUtf8().substring(layout.root().length());
            Bytes after = next.get().successor();
            if (path.indexOf('/') > 0) {
                ConfigKeys owner = layout.ownerOf(next.get().toUtf8());
                names.add(request.counted(owner.application()));
                after = range(owner.prefix()).rangeEnd();
            }
            rest = KeyRange.from(after, rest.rangeEnd());
        }
        return List.copyOf(names);
    }

    /** A version consists of all files, so a user who sees only some files would record a wrong version. */
    private ConfigState read() {
        if (!Stream.of(layout.prefix(), layout.versions(), layout.contents())
                .allMatch(prefix -> request.viewer().may(Access.READ, range(prefix)))) {
            throw new IllegalStateException("this page requires read permission on " + layout.prefix() + ", "
                    + layout.versions() + " and " + layout.contents());
        }
        Set<String> contents = new HashSet<>();
        Optional<Bytes> stop = request.keys().walk(range(layout.contents()), entry -> {
            if (request.keys().exists(entry)) {
                contents.add(entry.key().toUtf8());
                hold(entry.key(), 0, 0);
            }
            return true;
        });
        if (stop.isPresent()) {
            throw tooLarge();
        }
        return new ConfigState(
                layout,
                request.keys().revision(),
                scan(layout.prefix(), Bytes::length),
                scan(layout.versions(), JsonSize::heapBytes),
                contents);
    }

    private static IllegalStateException tooLarge() {
        return new IllegalStateException("the configuration is too large for the console; use pharos config");
    }

    private static KeyRange range(String prefix) {
        return KeyRange.prefix(Bytes.fromUtf8(prefix));
    }

    /** @param decodedBytes returns the heap size of a value once the page has decoded it */
    private SortedMap<String, ConfigEntry> scan(String prefix, ToLongFunction<Bytes> decodedBytes) {
        SortedMap<String, ConfigEntry> entries = new TreeMap<>();
        request.keys().scan(range(prefix), pair -> {
            hold(pair.key(), pair.value().length(), decodedBytes.applyAsLong(pair.value()));
            entries.put(pair.key().toUtf8(), new ConfigEntry(pair.value(), pair.modRevision(), pair.lease() != 0));
            return true;
        });
        return entries;
    }

    private void hold(Bytes key, long valueBytes, long decodedBytes) {
        readBytes += ENTRY_OVERHEAD_BYTES + key.length() + valueBytes;
        if (readBytes > MAX_READ_BYTES || !request.tryHold(ENTRY_OVERHEAD_BYTES + 2L * key.length() + decodedBytes)) {
            throw tooLarge();
        }
    }

    private SortedMap<String, Bytes> filesOf(ConfigState state, long version) {
        return state.filesOf(version, key -> {
            Optional<Bytes> content = request.keys().get(Bytes.fromUtf8(key)).map(EncodedKeyValue::value);
            int bytes = content.map(Bytes::length).orElse(0);
            readBytes += bytes;
            if (readBytes > 2 * MAX_READ_BYTES || !request.tryHold(bytes)) {
                throw tooLarge();
            }
            return content;
        });
    }

    private JsonBuilder describe(ConfigState state) {
        Bytes content = state.files().get(request.key("key").toUtf8());
        JsonBuilder page = new JsonBuilder()
                .with("isWritable", request.viewer().may(Access.WRITE, range(layout.prefix())))
                .with(
                        "files",
                        state.files().keySet().stream()
                                .limit(MAX_ROWS)
                                .takeWhile(key -> !request.isFull())
                                .map(request::counted)
                                .toList())
                .with("count", state.files().size())
                .with("writtenDirectly", excerpt(state.unrecorded()))
                .with(
                        "versions",
                        state.versions().descendingMap().values().stream()
                                .limit(ConfigState.KEPT_VERSIONS)
                                .map(version -> describe(state, version))
                                .toList())
                .with("content", Optional.ofNullable(content).map(Bytes::toUtf8));
        request.number("version").ifPresent(number -> {
            if (state.versions().containsKey(number)) {
                Long former = state.versions().lowerKey(number);
                page.with(
                        "changes", changes(former == null ? Map.of() : filesOf(state, former), filesOf(state, number)));
            }
        });
        return page.with("instances", describeReports(state));
    }

    private List<JsonBuilder> describeReports(ConfigState state) {
        List<JsonBuilder> instances = new ArrayList<>();
        SortedMap<String, ConfigEntry> reports =
                scan(layout.isShared() ? layout.allReports() : layout.reports(), JsonSize::heapBytes);
        for (Map.Entry<String, ConfigEntry> each : Iterables.limit(reports.entrySet(), MAX_ROWS)) {
            Bytes id =
                    Bytes.fromUtf8(each.getKey().substring(layout.allReports().length()));
            ConfigReport.parse(each.getValue().value())
                    .ifPresent(report -> instances.add(new JsonBuilder()
                            .with("id", PageRequest.shorten(id))
                            .with("instance", report.instance())
                            .with("version", state.versionOf(report.state()))
                            .with("state", report.summary())
                            .with("details", report.details())));
        }
        return instances;
    }

    private List<String> excerpt(List<String> keys) {
        return keys.stream()
                .limit(SHOWN_KEYS)
                .map(key -> request.excerpt(Bytes.fromUtf8(key)))
                .toList();
    }

    private JsonBuilder describe(ConfigState state, ConfigVersion version) {
        List<String> keys = state.changesOf(version);
        return new JsonBuilder()
                .with("number", version.number())
                .with("time", version.origin().time().toString())
                .with("author", request.excerpt(Bytes.fromUtf8(version.origin().author())))
                .with("message", request.excerpt(Bytes.fromUtf8(version.origin().message())))
                .with("keys", excerpt(keys))
                .with("count", keys.size());
    }

    /** Omits the contents once the response is full. */
    private List<JsonBuilder> changes(Map<String, Bytes> before, Map<String, Bytes> after) {
        return ConfigVersion.differences(before, after).stream()
                .limit(MAX_ROWS)
                .map(key -> {
                    JsonBuilder change = new JsonBuilder().with("key", request.excerpt(Bytes.fromUtf8(key)));
                    return request.isFull()
                            ? change
                            : change.with("before", textOf(before, key)).with("after", textOf(after, key));
                })
                .toList();
    }

    private String textOf(Map<String, Bytes> files, String key) {
        return request.counted(files.getOrDefault(key, Bytes.EMPTY).toUtf8());
    }

    /**
     * Checks a change, and returns its difference and its transactions. The body has {@code prefix}, {@code message},
     * {@code application}, and either {@code version}, or {@code key} and, unless it is deleted, its {@code content}.
     */
    static JsonBuilder plan(PageRequest request) {
        request.hold(JsonSize.heapBytes(Bytes.fromUtf8(request.text(PageRenderer.BODY))));
        try {
            JsonObject body =
                    JsonParser.parseString(request.text(PageRenderer.BODY)).getAsJsonObject();
            return new ConfigPage(
                            request,
                            text(body, "prefix").orElse(""),
                            text(body, "application").orElse(""))
                    .plan(body);
        } catch (JsonParseException
                | UnsupportedOperationException
                | IllegalStateException
                | IllegalArgumentException rejected) {
            throw new PageException(400, PageRequest.shorten(Bytes.fromUtf8(String.valueOf(rejected.getMessage()))));
        }
    }

    private static Optional<String> text(JsonObject body, String field) {
        return Optional.ofNullable(body.get(field))
                .filter(JsonElement::isJsonPrimitive)
                .map(JsonElement::getAsString);
    }

    private JsonBuilder plan(JsonObject body) {
        ConfigState state = read();
        SortedMap<String, Bytes> target = text(body, "version")
                .map(Long::valueOf)
                .map(version -> state.rolledBackTo(version, filesOf(state, version)))
                .orElseGet(() -> {
                    String key = text(body, "key")
                            .filter(name -> name.startsWith(layout.prefix()))
                            .orElseThrow(
                                    () -> new IllegalArgumentException("the key must begin with " + layout.prefix()));
                    SortedMap<String, Bytes> files = new TreeMap<>(state.files());
                    files.remove(key);
                    text(body, "content").map(Bytes::fromUtf8).ifPresent(content -> {
                        if (ConfigFormat.of(key).isPresent() && !layout.isFile(key)) {
                            throw new IllegalArgumentException(
                                    "name the file application.yml or application-PROFILE.yml");
                        }
                        ConfigFormat.check(key, content);
                        files.put(key, content);
                    });
                    return files;
                });
        String author =
                request.viewer().user().isEmpty() ? "console" : request.viewer().user();
        ConfigState.Plan plan = state.plan(
                target,
                new ConfigVersion.Origin(
                        author,
                        text(body, "message").orElse(""),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS),
                        ConfigMarker.newToken()),
                1);
        List<TxnRequest> transactions = Stream.concat(
                        plan.preparations().stream(), Stream.of(ConfigState.commit(List.of(plan))))
                .toList();
        long bytes =
                transactions.stream().mapToLong(TxnRequest::getSerializedSize).sum();
        if (plan.isStaged() || bytes > MAX_PLAN_BYTES) {
            throw tooLarge();
        }
        return new JsonBuilder()
                .with("changes", changes(state.files(), target))
                .with("transactions", Lists.transform(transactions, ConfigPage::toJson));
    }

    private static JsonElement toJson(TxnRequest transaction) {
        ByteBuf json = Unpooled.buffer();
        ProtobufJsonWriter.write(transaction, json);
        return JsonParser.parseString(json.toString(StandardCharsets.UTF_8));
    }
}
