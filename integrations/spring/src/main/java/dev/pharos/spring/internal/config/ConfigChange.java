package dev.pharos.spring.internal.config;

import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.recipes.internal.config.ConfigScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.util.PropertyUtils;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/** A preview of the environment with different configuration files. Creating a preview has no side effects. */
final class ConfigChange {
    static final String DECRYPTED = DecryptEnvironmentPostProcessor.DECRYPTED_PROPERTY_SOURCE_NAME;

    private static final String LEVELS = "logging.level.";
    private static final String ON_PROFILE = "spring.config.activate.on-profile";

    private final ConfigurableEnvironment next = new AbstractEnvironment() {};
    private final List<String> changedKeys;
    private final Map<ConfigurationPropertyName, String> keys = new HashMap<>();
    private final Set<String> changed = new TreeSet<>();
    private final List<ConfigurationPropertyName> removed;
    private final Map<String, String> before;
    private final Map<String, String> after;

    /** @throws InvalidConfigException if a file is malformed */
    ConfigChange(
            ConfigurableEnvironment present,
            ImportedConfig imported,
            SortedMap<String, ConfigEntry> files,
            SpringApplication application) {
        this.changedKeys =
                ConfigVersion.differences(ConfigEntry.values(imported.follower().files()), ConfigEntry.values(files));
        // With Spring Cloud's bootstrap, only an initializer decrypts, so its values must stay.
        boolean isLegacy = PropertyUtils.bootstrapEnabled(present) || PropertyUtils.useLegacyProcessing(present);
        for (PropertySource<?> source : present.getPropertySources()) {
            if (source.getName().startsWith(PharosConfigImport.SCHEME)) {
                imported.scopes().stream()
                        .filter(scope -> source.getName().equals(PharosConfigImport.SCHEME + scope.singles()))
                        .forEach(scope -> add(scope, imported.parse(scope, files), present));
            } else if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)
                    && (isLegacy || !source.getName().equals(DECRYPTED))) {
                next.getPropertySources().addLast(source);
            }
        }
        ConfigurationPropertySources.attach(next);
        try {
            new DecryptEnvironmentPostProcessor().postProcessEnvironment(next, application);
        } catch (IllegalStateException undecryptable) {
            throw new InvalidConfigException(keyOf(""), String.valueOf(undecryptable.getMessage()), undecryptable);
        }
        this.before = valuesOf(present);
        this.after = valuesOf(next);
        changed.addAll(ConfigVersion.differences(before, after));
        // A list replaces the whole list of a lower source, but the extra elements of that list keep their names.
        ConfigVersion.differences(elementsOf(present), elementsOf(next))
                .forEach(name -> changed.add(name.substring(name.indexOf('\n') + 1)));
        this.removed = changed.stream()
                .filter(name -> !after.containsKey(name))
                .map(ConfigChange::canonical)
                .toList();
    }

    private void add(ConfigScope scope, List<PropertySource<?>> sources, ConfigurableEnvironment present) {
        for (int index = sources.size() - 1; index >= 0; index--) {
            PropertySource<?> source = sources.get(index);
            String[] profiles = new Binder(ConfigurationPropertySources.from(source))
                    .bind(ON_PROFILE, String[].class)
                    .orElse(new String[0]);
            if (profiles.length == 0 || present.matchesProfiles(profiles)) {
                next.getPropertySources().addLast(source);
                String key = source.getName()
                        .substring(PharosConfigImport.SCHEME.length())
                        .replaceFirst(" \\(document #\\d+\\)$", "");
                for (String name : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                    keys.putIfAbsent(canonical(name), key.equals(scope.singles()) ? singleKey(scope, name) : key);
                }
            }
        }
    }

    private String singleKey(ConfigScope scope, String property) {
        return changedKeys.stream()
                .filter(key -> scope.isSingle(key) && scope.propertyOf(key).equals(property))
                .findFirst()
                .orElse(scope.singles() + property.replace('.', '/'));
    }

    /** Returns all properties. Placeholders are resolved, unless their value is random. */
    private static Map<String, String> valuesOf(ConfigurableEnvironment environment) {
        Map<String, String> values = rawValues(environment.getPropertySources().stream());
        values.replaceAll((name, text) -> {
            try {
                String resolved = environment.resolvePlaceholders(text);
                return resolved.equals(environment.resolvePlaceholders(text)) ? resolved : text;
            } catch (IllegalArgumentException circular) {
                return text;
            }
        });
        return values;
    }

    /** Returns the elements of imported lists, by their source and name. */
    private static Map<String, String> elementsOf(ConfigurableEnvironment environment) {
        Map<String, String> elements = new HashMap<>();
        environment.getPropertySources().stream()
                .filter(source -> source.getName().startsWith(PharosConfigImport.SCHEME))
                .forEach(source -> rawValues(Stream.of(source)).forEach((name, text) -> {
                    if (name.contains("[")) {
                        elements.put(source.getName() + "\n" + name, text);
                    }
                }));
        return elements;
    }

    private static Map<String, String> rawValues(Stream<PropertySource<?>> sources) {
        Map<String, String> values = new HashMap<>();
        sources.forEach(source -> {
            if (source instanceof EnumerablePropertySource<?> named) {
                Stream.of(named.getPropertyNames())
                        .forEach(name -> values.putIfAbsent(name, String.valueOf(source.getProperty(name))));
            }
        });
        return values;
    }

    private static ConfigurationPropertyName canonical(String name) {
        return ConfigurationPropertyName.adapt(name, '.');
    }

    ConfigurableEnvironment next() {
        return next;
    }

    /** Returns the properties whose values change. */
    Set<String> changed() {
        return changed;
    }

    /**
     * Records the changed properties under a prefix that is read only at startup.
     *
     * @param atStart the startup value of each property that has changed since startup
     */
    void trackStartupProperties(String prefix, Map<String, String> atStart) {
        changed.stream()
                .filter(name -> canonical(prefix).isAncestorOf(canonical(name)))
                .forEach(name -> atStart.putIfAbsent(name, before.getOrDefault(name, "")));
        atStart.entrySet().removeIf(property -> property.getValue().equals(after.getOrDefault(property.getKey(), "")));
    }

    boolean affects(String prefix) {
        ConfigurationPropertyName parent = canonical(prefix);
        return changed.stream().map(ConfigChange::canonical).anyMatch(parent::isAncestorOf);
    }

    /** Returns the properties below a prefix that no source has any more, without that prefix. */
    List<ConfigurationPropertyName> removedBelow(String prefix) {
        ConfigurationPropertyName parent = canonical(prefix);
        return removed.stream()
                .filter(parent::isAncestorOf)
                .map(name -> name.subName(parent.getNumberOfElements()))
                .toList();
    }

    /** Returns the loggers whose level is no longer set. */
    List<String> resetLoggers() {
        return changed.stream()
                .filter(name -> name.startsWith(LEVELS) && !next.containsProperty(name))
                .map(name -> name.substring(LEVELS.length()))
                .toList();
    }

    /** Returns the key that sets a property, followed by the changed keys unless that key has changed. */
    String keyOf(String property) {
        String key = keys.getOrDefault(canonical(property), "");
        String all = String.join(", ", changedKeys);
        return changedKeys.contains(key) ? key : key.isEmpty() ? all : key + ", after a change to " + all;
    }
}
