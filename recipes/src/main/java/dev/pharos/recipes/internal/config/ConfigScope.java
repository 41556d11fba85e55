package dev.pharos.recipes.internal.config;

import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigKeys;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys of one name and profile: the files {@code config/orders-dev.*} and the single keys under {@code
 * config/orders,dev/}.
 *
 * @param profile empty for the configuration of all profiles
 * @param separator between the name and the profile, for single keys
 */
public record ConfigScope(ConfigKeys layout, String name, String profile, String separator) {
    /** Returns the scopes of some names and profiles; a later one overrides an earlier one. */
    public static List<ConfigScope> all(
            ConfigKeys layout, List<String> names, List<String> profiles, String separator) {
        return Stream.concat(Stream.of(""), profiles.stream())
                .flatMap(profile -> names.stream().map(name -> new ConfigScope(layout, name, profile, separator)))
                .distinct()
                .toList();
    }

    /** Returns the prefix of the keys of all profiles. */
    public String prefix() {
        return layout.prefix() + name;
    }

    /** Returns the prefix of the single keys. */
    public String singles() {
        return prefix() + (profile.isEmpty() ? "" : separator + profile) + "/";
    }

    /** Returns the keys that files may have; a later one overrides an earlier one. */
    public List<String> files() {
        return ConfigFormat.extensions()
                .map(extension -> prefix() + (profile.isEmpty() ? "" : "-" + profile) + extension)
                .toList();
    }

    /** Returns the name of the property in a single key. */
    public String propertyOf(String key) {
        return key.substring(singles().length()).replace('/', '.');
    }

    static boolean contain(Collection<ConfigScope> scopes, String key) {
        return scopes.stream()
                .anyMatch(scope ->
                        key.startsWith(scope.singles()) || scope.files().contains(key));
    }
}
