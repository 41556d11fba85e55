package dev.pharos.spring.internal.config;

import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.spring.internal.connection.PharosStartupException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/**
 * The configuration of one name and profile: the files {@code config/orders-dev.*} and the single keys under
 * {@code config/orders,dev/}.
 *
 * @param copyPrefix what precedes the keys in this site; empty in their home
 * @param name such as {@code orders}
 * @param profile empty for the configuration of all profiles
 */
record ConfigContext(ConfigProperties properties, String copyPrefix, String name, String profile) {
    /** A later one overrides an earlier one, as in Spring Boot. */
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");

    /** The prefix of the keys of all profiles. */
    String prefix() {
        String folder = properties.prefix();
        return copyPrefix + (folder.isEmpty() || folder.endsWith("/") ? folder : folder + "/") + name;
    }

    private String folder() {
        return prefix() + (profile.isEmpty() ? "" : properties.profileSeparator() + profile) + "/";
    }

    /** Returns the keys that belong to this context: the files, then the single keys. */
    List<KeyValue> select(PrefixSnapshot snapshot) {
        String file = prefix() + (profile.isEmpty() ? "" : "-" + profile);
        return Stream.concat(
                        EXTENSIONS.stream().flatMap(extension -> snapshot.get(file + extension).stream()),
                        snapshot.withPrefix(folder()).stream())
                .toList();
    }

    /**
     * Converts the result of {@link #select}. A later source overrides an earlier one.
     *
     * @throws PharosStartupException if a document is malformed
     */
    List<PropertySource<?>> parse(List<KeyValue> pairs) {
        List<PropertySource<?>> sources = new ArrayList<>();
        Map<String, Object> singleKeys = new LinkedHashMap<>();
        for (KeyValue pair : pairs) {
            String key = pair.key().toUtf8();
            if (!key.startsWith(folder())) {
                sources.addAll(parseDocument(pair, !key.endsWith(".properties")));
            } else if (isDataKey(key)) {
                sources.addAll(parseDocument(pair, properties.format() == ConfigProperties.Format.YAML));
            } else if (!key.endsWith("/")) {
                singleKeys.put(
                        key.substring(folder().length()).replace('/', '.'),
                        pair.value().toUtf8());
            }
        }
        sources.add(new MapPropertySource(PharosConfigImport.SCHEME + folder(), singleKeys));
        return sources;
    }

    private boolean isDataKey(String key) {
        return key.equals(folder() + properties.dataKey())
                && (properties.format() == ConfigProperties.Format.YAML
                        || properties.format() == ConfigProperties.Format.PROPERTIES);
    }

    private static List<PropertySource<?>> parseDocument(KeyValue pair, boolean isYaml) {
        String source = PharosConfigImport.SCHEME + pair.key().toUtf8();
        ByteArrayResource document = new ByteArrayResource(pair.value().toByteArray(), source);
        try {
            return isYaml
                    ? new YamlPropertySourceLoader().load(source, document)
                    : new PropertiesPropertySourceLoader().load(source, document, StandardCharsets.UTF_8);
        } catch (IOException | RuntimeException malformed) {
            throw new PharosStartupException(
                    "The key " + pair.key().toUtf8() + " in Pharos is malformed: " + malformed.getMessage(),
                    "Correct the value of the key, or delete it.",
                    malformed);
        }
    }
}
