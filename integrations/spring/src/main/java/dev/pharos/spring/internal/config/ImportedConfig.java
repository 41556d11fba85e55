package dev.pharos.spring.internal.config;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.recipes.internal.config.ConfigFollower;
import dev.pharos.recipes.internal.config.ConfigScope;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * The imported keys of one application, as property sources. A refresh reads from here, so an outage of the cluster
 * never empties the configuration. Thread-safe.
 */
public final class ImportedConfig implements AutoCloseable {
    private final Client client;
    private final ConfigFollower follower;
    private final ConfigProperties properties;
    private final String application;

    /** The names of all property sources that were ever returned. */
    private final Map<ConfigScope, Set<String>> sourceNames = new ConcurrentHashMap<>();

    private final Set<ConfigScope> announced = ConcurrentHashMap.newKeySet();
    private final Set<List<ConfigScope>> imports = ConcurrentHashMap.newKeySet();

    /** The files of the last refresh; the follower has them only after the refresh has succeeded. */
    private volatile @Nullable SortedMap<String, ConfigEntry> offered;

    private volatile Runnable beforeRefresh = () -> {};

    ImportedConfig(Client client, ConfigFollower follower, ConfigProperties properties, String application) {
        this.client = client;
        this.follower = follower;
        this.properties = properties;
        this.application = application;
    }

    ConfigFollower follower() {
        return follower;
    }

    ConfigProperties properties() {
        return properties;
    }

    String application() {
        return application;
    }

    /** An application may read a configuration of another name, but can report only under its own. */
    String reportingName() {
        return client.application().orElse(application);
    }

    Set<ConfigScope> scopes() {
        return sourceNames.keySet();
    }

    /**
     * Records a required import. Spring Boot resolves a whole list before loading, so its imports are read together.
     */
    void announce(List<ConfigScope> scopes) {
        announced.addAll(scopes);
    }

    /**
     * Reads scopes for the first time, or lets a manually requested refresh see the newest keys.
     *
     * @return whether it is the first time
     */
    boolean load(List<ConfigScope> scopes, boolean isOptional, Duration timeout, Consumer<String> warnings) {
        if (!imports.add(scopes)) {
            beforeRefresh.run();
            return false;
        }
        List<ConfigScope> all = Stream.concat(scopes.stream(), isOptional ? Stream.of() : announced.stream())
                .distinct()
                .filter(scope -> !sourceNames.containsKey(scope))
                .toList();
        if (!all.isEmpty()) {
            all.forEach(scope -> sourceNames.put(scope, new LinkedHashSet<>()));
            follower.load(all, timeout, files -> all.forEach(scope -> parse(scope, files)), warnings);
        }
        return true;
    }

    /** A binding failure occurs too late to fall back to the last good copy, so the next startup falls back. */
    void onFailedStart(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException binding) {
                follower.rejectLoaded(good ->
                        !valuesOf(binding.getName(), good).equals(valuesOf(binding.getName(), follower.files())));
                return;
            }
        }
    }

    /** Returns the values that the files define for a property and its nested properties. */
    private List<String> valuesOf(ConfigurationPropertyName property, SortedMap<String, ConfigEntry> files) {
        return scopes().stream()
                .flatMap(scope -> parse(scope, files).stream())
                .flatMap(source -> Stream.of(((EnumerablePropertySource<?>) source).getPropertyNames())
                        .filter(name -> {
                            ConfigurationPropertyName own = ConfigurationPropertyName.adapt(name, '.');
                            return property.equals(own) || property.isAncestorOf(own);
                        })
                        .map(name -> name + "=" + source.getProperty(name)))
                .toList();
    }

    void onRefresh(Runnable action) {
        beforeRefresh = action;
    }

    /** Runs a refresh that reads these files. */
    void refreshWith(SortedMap<String, ConfigEntry> files, Runnable refresh) {
        offered = files;
        refresh.run();
    }

    /** Returns whether no link has completed a copy of any of these scopes of another site. */
    boolean lacksCopy(List<ConfigScope> scopes) {
        if (scopes.get(0)
                .layout()
                .withApplication(application)
                .equals(new ConfigKeys(properties.prefix(), application))) {
            return false;
        }
        Map<String, Bytes> values = new HashMap<>();
        client.kv()
                .get(Get.prefix(SiteKeys.LINKS))
                .keyValues()
                .forEach(pair -> values.put(pair.key().toUtf8(), pair.value()));
        List<String> copies = SiteLink.readAll(values).stream()
                .filter(SiteLink::isUsable)
                .map(link -> new SiteKeys(link.site()).copyPrefix() + link.prefix())
                .toList();
        return scopes.stream().noneMatch(scope -> copies.stream().anyMatch(scope.prefix()::startsWith));
    }

    /** Spring Cloud replaces sources by name and never removes one, so a deleted document becomes an empty source. */
    synchronized List<PropertySource<?>> sourcesOf(ConfigScope scope) {
        SortedMap<String, ConfigEntry> files = offered;
        List<PropertySource<?>> current = parse(scope, files == null ? follower.files() : files);
        Set<String> known = sourceNames.computeIfAbsent(scope, first -> new LinkedHashSet<>());
        current.forEach(source -> known.add(source.getName()));
        List<PropertySource<?>> all = new ArrayList<>();
        for (String name : known) {
            if (!current.contains(PropertySource.named(name))) {
                all.add(new MapPropertySource(name, Map.of()));
            }
        }
        for (PropertySource<?> source : current) {
            // Spring Boot leaves out a document of another profile. If it is active, it replaces this empty
            // placeholder.
            all.add(source);
            all.add(new MapPropertySource(source.getName(), Map.of()));
        }
        return all;
    }

    /** Returns the sources of a scope. A later source overrides an earlier one; the last has the single keys. */
    List<PropertySource<?>> parse(ConfigScope scope, SortedMap<String, ConfigEntry> files) {
        List<PropertySource<?>> sources = new ArrayList<>();
        for (String key : scope.files()) {
            ConfigEntry file = files.get(key);
            if (file != null) {
                sources.addAll(parse(key, file.value(), ConfigFormat.of(key).orElseThrow()));
            }
        }
        Map<String, Object> singleKeys = new LinkedHashMap<>();
        files.forEach((key, entry) -> {
            if (key.equals(scope.singles() + properties.dataKey())
                    && properties.format().isDocument()) {
                sources.addAll(parse(
                        key,
                        entry.value(),
                        ConfigFormat.valueOf(properties.format().name())));
            } else if (scope.isSingle(key) && !key.endsWith("/")) {
                singleKeys.put(scope.propertyOf(key), entry.value().toUtf8());
            }
        });
        sources.add(new MapPropertySource(PharosConfigImport.SCHEME + scope.singles(), singleKeys));
        return sources;
    }

    private static List<PropertySource<?>> parse(String key, Bytes content, ConfigFormat format) {
        String name = PharosConfigImport.SCHEME + key;
        try {
            return switch (format) {
                case JSON ->
                    List.of(new MapPropertySource(
                            name, new LinkedHashMap<>(format.parse(key, content).get(0))));
                case YAML ->
                    new YamlPropertySourceLoader().load(name, new ByteArrayResource(content.toByteArray(), name));
                case PROPERTIES ->
                    new PropertiesPropertySourceLoader()
                            .load(name, new ByteArrayResource(inAscii(ConfigFormat.text(key, content)), name));
            };
        } catch (IOException | RuntimeException malformed) {
            // This reports the error like "pharos config push", without quoting a line that may contain a secret.
            format.parse(key, content);
            throw new InvalidConfigException(key, String.valueOf(malformed.getMessage()), malformed);
        }
    }

    /** Before Spring Boot 4.1, the loader only reads Latin-1. */
    private static byte[] inAscii(String text) {
        StringBuilder escaped = new StringBuilder();
        text.chars()
                .forEach(unit -> escaped.append(
                        unit < 128 ? Character.toString(unit) : String.format(Locale.ROOT, "\\u%04x", unit)));
        return escaped.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the keys that are in use, each with the revision of its value. */
    public Map<String, Long> revisions() {
        Map<String, Long> revisions = new TreeMap<>();
        follower.files().forEach((key, entry) -> revisions.put(key, entry.revision()));
        return revisions;
    }

    /** Returns why the application doesn't run the cluster's configuration. */
    public Optional<String> problem() {
        return follower.problem();
    }

    @Override
    public void close() {
        follower.close();
    }
}
