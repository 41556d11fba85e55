package dev.pharos.server.api.console.page;

import dev.pharos.server.api.console.page.RegistryReader.Instance;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the keys behind the lines of a proxy's files, without knowing its template: a line with the address of an
 * instance comes from its key and its override, and the heading of the section around it from the settings of its
 * service. Any user may have written the files and the instances, so all of them are limited. Not thread-safe.
 */
final class ConfigLineSources {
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
        this.registry = new RegistryReader(keys, RegistryReader.folderOf(request));
        registry.forEachInstance("", instance -> {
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

    /** If instances of several services have the same address, prefers the service that the section is named after. */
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
