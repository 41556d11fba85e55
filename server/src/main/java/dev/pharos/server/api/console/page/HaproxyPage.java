package dev.pharos.server.api.console.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.stream.JsonReader;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.RegistryReader.Instance;
import dev.pharos.server.diagnostics.ClusterProblem;
import dev.pharos.server.diagnostics.ProblemKind;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * The page of the proxies: what each {@code haproxy-template --publish NAME} has written to the registry, and for one
 * generation the keys that led to it. {@code docs/reference/console-api.md} describes the keys.
 */
final class HaproxyPage {
    private static final int MAX_PROXIES = 200;
    private static final int MAX_CHANGES = 50;
    private static final int MAX_GENERATION_BYTES = 2 << 20;
    private static final int MAX_CONFLICTS = 50;
    private static final int MAX_FILES = 100;
    private static final Duration STOPPED_WARNING = Duration.ofHours(24);
    private static final String STATUS = "/status";

    private final PageRequest request;
    private final String prefix;

    /** The proxies whose lease has recently expired. Their HAProxy may still run, with an old configuration. */
    private final List<String> stopped = new ArrayList<>();

    /** The status of one running {@code haproxy-template}. */
    private record Proxy(
            String name,
            long lease,
            String problem,
            List<String> conflicts,
            OptionalLong pinned,
            List<Generation> generations) {}

    private record Generation(long number, long timeMillis, long revision, String how) {}

    private HaproxyPage(PageRequest request) {
        this.request = request;
        this.prefix = "pharos.haproxy/" + RegistryReader.prefixOf(request) + "/";
    }

    static JsonBuilder render(PageRequest request) {
        HaproxyPage page = new HaproxyPage(request);
        List<Proxy> proxies = page.proxies();
        Optional<Proxy> selected = proxies.stream()
                .filter(proxy -> request.text("proxy").isEmpty() || proxy.name().equals(request.text("proxy")))
                .findFirst();
        return new JsonBuilder()
                .with("proxies", proxies.stream().map(page::describe).toList())
                .with("stopped", page.stopped)
                .with("selected", selected.map(Proxy::name))
                .with("generations", selected.map(proxy -> Lists.transform(proxy.generations(), HaproxyPage::describe)))
                .with("generation", selected.flatMap(page::describeSelectedGeneration));
    }

    /** Returns the proxies that don't follow the registry. */
    static List<ClusterProblem> problems(PageRequest request) {
        HaproxyPage page = new HaproxyPage(request);
        List<ClusterProblem> problems = page.proxies().stream()
                .filter(proxy -> !proxy.problem().isEmpty() || proxy.pinned().isPresent())
                .map(proxy -> ClusterProblem.warning(
                        proxy.problem().isEmpty() ? ProblemKind.PROXY_PINNED : ProblemKind.PROXY_FAILING,
                        Map.of("proxy", proxy.name())))
                .collect(Collectors.toCollection(ArrayList::new));
        page.stopped.forEach(
                name -> problems.add(ClusterProblem.warning(ProblemKind.PROXY_STOPPED, Map.of("proxy", name))));
        return problems;
    }

    private List<Proxy> proxies() {
        List<Proxy> proxies = new ArrayList<>();
        int prefixBytes = Bytes.fromUtf8(prefix).length();
        request.keys().walk(KeyRange.prefix(Bytes.fromUtf8(prefix)), entry -> {
            if (entry.keyLength() > prefixBytes + STATUS.length() && entry.key().endsWith(Bytes.fromUtf8(STATUS))) {
                request.keys().get(entry.key()).flatMap(this::decode).ifPresent(proxies::add);
                if (hasExpired(entry) && stopped.size() < MAX_PROXIES) {
                    stopped.add(nameOf(entry.key()));
                }
            }
            return proxies.size() < MAX_PROXIES && !request.isFull();
        });
        return proxies;
    }

    private boolean hasExpired(IndexCursor status) {
        return !status.isLive()
                && !request.keys().isChangedLater(status)
                && request.isRecent(status.modifiedRevision(), STOPPED_WARNING)
                && request.sources().events().isProxyExpiry(status.key(), status.modifiedRevision());
    }

    private String nameOf(Bytes statusKey) {
        String key = statusKey.toUtf8();
        return request.counted(key.substring(prefix.length(), key.length() - STATUS.length()));
    }

    private Optional<Proxy> decode(EncodedKeyValue status) {
        return RegistryReader.decode(
                status.value(),
                json -> new Proxy(
                        nameOf(status.key()),
                        status.lease(),
                        request.counted(RegistryReader.string(json, "problem")),
                        json.has("conflicts") ? conflicts(json.getAsJsonArray("conflicts")) : List.of(),
                        json.has("pinned") ? OptionalLong.of(json.get("pinned").getAsLong()) : OptionalLong.empty(),
                        json.getAsJsonArray("generations").asList().stream()
                                .map(JsonElement::getAsJsonObject)
                                .map(generation -> new Generation(
                                        generation.get("number").getAsLong(),
                                        Instant.parse(generation.get("time").getAsString())
                                                .toEpochMilli(),
                                        generation.get("revision").getAsLong(),
                                        request.counted(generation.get("how").getAsString())))
                                .toList()));
    }

    private List<String> conflicts(JsonArray texts) {
        return texts.asList().stream()
                .limit(MAX_CONFLICTS)
                .map(text -> request.counted(text.getAsString()))
                .toList();
    }

    private JsonBuilder describe(Proxy proxy) {
        Bytes requestKey = Bytes.fromUtf8(prefix + proxy.name() + "/request");
        return new JsonBuilder()
                .with("name", proxy.name())
                .with("problem", proxy.problem())
                .with("conflicts", proxy.conflicts())
                .with("pinned", proxy.pinned())
                .with("lease", LeaseExpiries.text(proxy.lease()))
                .with("requestKey", request.show(requestKey))
                .with("hasOpenRequest", request.keys().get(requestKey).isPresent())
                .with("isWritable", request.viewer().mayWrite(requestKey));
    }

    private static JsonBuilder describe(Generation generation) {
        return new JsonBuilder()
                .with("number", generation.number())
                .with("time", generation.timeMillis())
                .with("revision", generation.revision())
                .with("how", generation.how());
    }

    /** Generations are listed newest first, and the newest is the default. */
    private Optional<JsonBuilder> describeSelectedGeneration(Proxy proxy) {
        OptionalLong wanted = request.number("generation");
        List<Generation> fromSelected = proxy.generations().stream()
                .dropWhile(generation -> generation.number() != wanted.orElse(generation.number()))
                .toList();
        if (fromSelected.isEmpty()) {
            return Optional.empty();
        }
        Generation generation = fromSelected.get(0);
        Optional<Generation> previous = fromSelected.stream().skip(1).findFirst();
        Optional<Map<String, String>> files = files(proxy, generation);
        Optional<KeyReader> registry = Optional.of(generation.revision())
                .filter(revision -> revision >= Math.max(1, request.keys().compactRevision())
                        && revision <= request.keys().revision())
                .map(request.keys()::at);
        return Optional.of(describe(generation)
                .with("files", files)
                .with("previousFiles", previous.flatMap(earlier -> files(proxy, earlier)))
                .with(
                        "changes",
                        registry.flatMap(keys -> previous.map(earlier -> changesAfter(earlier.revision(), keys))))
                .with("sources", registry.flatMap(keys -> files.map(texts -> sourcesOfLines(texts, keys)))));
    }

    /** Returns the contents of the files by path; empty if they were too large to be published, or are malformed. */
    private Optional<Map<String, String>> files(Proxy proxy, Generation generation) {
        Bytes key = Bytes.fromUtf8(prefix + proxy.name() + "/generations/" + generation.number());
        return request.keys().get(key).flatMap(pair -> {
            try (InputStream in =
                    new GZIPInputStream(new ByteArrayInputStream(pair.value().toByteArray()))) {
                return Optional.of(readTexts(new String(in.readNBytes(MAX_GENERATION_BYTES), UTF_8)));
            } catch (IOException | IllegalStateException malformed) {
                return Optional.empty();
            }
        });
    }

    private static Map<String, String> readTexts(String json) throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        try (var reader = new JsonReader(new StringReader(json))) {
            reader.beginObject();
            while (reader.hasNext() && texts.size() < MAX_FILES) {
                texts.put(reader.nextName(), reader.nextString());
            }
        }
        return texts;
    }

    private List<JsonBuilder> changesAfter(long revision, KeyReader keys) {
        KeyRange range = new RegistryReader(keys, RegistryReader.prefixOf(request)).rangeOf("");
        return keys.changes(range, MAX_CHANGES).stream()
                .takeWhile(change -> change.revision() > revision && !request.isFull())
                .map(change -> new JsonBuilder()
                        .with("key", request.show(change.key()))
                        .with("revision", change.revision())
                        .with("change", KeysPage.kindOf(change)))
                .toList();
    }

    private Map<String, Map<Integer, Set<String>>> sourcesOfLines(Map<String, String> files, KeyReader keys) {
        ConfigLineSources finder = new ConfigLineSources(request, keys);
        Map<String, Map<Integer, Set<String>>> sources = new LinkedHashMap<>();
        files.forEach((path, text) -> sources.put(path, finder.of(text)));
        return sources;
    }

    /**
     * Finds the keys behind the lines of a proxy's files, without knowing its template: a line with the address of an
     * instance comes from its key and its override, and the heading of the section around it from the settings of its
     * service. Any user may have written the files and the instances, so all of them are limited. Not thread-safe.
     */
    private static final class ConfigLineSources {
        private static final Pattern WORD = Pattern.compile("[\\w.:\\[\\]-]++");
        private static final int MAX_LINE_CHARS = 2000;
        private static final int MAX_NAME_BYTES = 300;
        private static final int MAX_SOURCES = 20_000;
        private static final int MAX_SOURCES_PER_ADDRESS = 8;

        private final PageRequest request;
        private final KeyReader keys;
        private final RegistryReader registry;
        private final Map<String, List<Source>> byAddress = new HashMap<>();
        private int sourceCount;

        private record Source(String service, List<Bytes> keys) {}

        /** @param keys the registry at the revision from which the files were made */
        ConfigLineSources(PageRequest request, KeyReader keys) {
            this.request = request;
            this.keys = keys;
            this.registry = new RegistryReader(keys, RegistryReader.prefixOf(request));
            registry.forEachInstanceOfAll(instance -> {
                instance.registered()
                        .ifPresent(own -> add(instance, own.host(), own.ports().values()));
                return sourceCount < MAX_SOURCES;
            });
        }

        private void add(Instance instance, String host, Collection<Integer> ports) {
            if (host.length() > MAX_NAME_BYTES || instance.pair().key().length() > MAX_NAME_BYTES) {
                return;
            }
            Source source = new Source(
                    instance.service(),
                    Stream.concat(Stream.of(instance.pair()), instance.overridePair().stream())
                            .map(pair -> pair.key().compact())
                            .toList());
            for (int port : ports) {
                if (sourceCount++ < MAX_SOURCES) {
                    List<Source> sources =
                            byAddress.computeIfAbsent(RegistryReader.address(host, port), first -> new ArrayList<>());
                    if (sources.size() < MAX_SOURCES_PER_ADDRESS) {
                        sources.add(source);
                    }
                }
            }
        }

        /** Returns the keys by the numbers of their lines. */
        Map<Integer, Set<String>> of(String text) {
            Map<Integer, Set<String>> found = new TreeMap<>();
            BiConsumer<Integer, Bytes> add = (line, key) ->
                    found.computeIfAbsent(line, first -> new LinkedHashSet<>()).add(request.show(key));
            int number = 0;
            int headingNumber = 1;
            Set<String> heading = Set.of();
            for (Iterator<String> lines = text.lines().iterator();
                    lines.hasNext() && !request.isFull() && !keys.isOutOfTime(); ) {
                String line = lines.next();
                Set<String> words = line.length() > MAX_LINE_CHARS
                        ? Set.of()
                        : WORD.matcher(line).results().map(MatchResult::group).collect(Collectors.toSet());
                number++;
                if (!line.isEmpty() && Character.isLetter(line.charAt(0))) {
                    heading = words;
                    headingNumber = number;
                }
                for (Source source : sourcesOf(words, heading)) {
                    for (Bytes key : source.keys()) {
                        add.accept(number, key);
                    }
                    Bytes settings = registry.settingsKey(source.service());
                    if (!found.containsKey(headingNumber)
                            && keys.count(KeyRange.single(settings)).orElse(0) > 0) {
                        add.accept(headingNumber, settings);
                    }
                }
            }
            return found;
        }

        /**
         * If instances of several services have the same address, prefers the service that the section is named after.
         */
        private List<Source> sourcesOf(Set<String> words, Set<String> heading) {
            List<Source> sources = words.stream()
                    .flatMap(word -> byAddress.getOrDefault(word, List.of()).stream())
                    .toList();
            List<Source> named = sources.stream()
                    .filter(source -> heading.contains(source.service()))
                    .toList();
            return named.isEmpty() ? sources : named;
        }
    }
}
