package dev.pharos.recipes.internal.config;

import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigKeys;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys of one application and profile: the files {@code config/orders/application-dev.*}, and the single keys.
 *
 * @param profile empty for the configuration of all profiles
 */
public record ConfigScope(ConfigKeys layout, String profile) {
    /** Returns the scopes of some names and profiles; a later one overrides an earlier one. */
    public static List<ConfigScope> all(String root, List<String> names, List<String> profiles) {
        return Stream.concat(Stream.of(""), profiles.stream())
                .flatMap(profile -> names.stream().map(name -> new ConfigScope(new ConfigKeys(root, name), profile)))
                .distinct()
                .toList();
    }

    /** Returns the prefix of the keys of all profiles. */
    public String prefix() {
        return layout.prefix();
    }

    /** Returns the prefix of the single keys. */
    public String singles() {
        return prefix() + (profile.isEmpty() ? "" : ConfigKeys.PROFILE_MARK + profile + "/");
    }

    public boolean isSingle(String key) {
        return key.startsWith(singles()) && !key.startsWith(singles() + ConfigKeys.PROFILE_MARK) && !layout.isFile(key);
    }

    /** Returns the keys that files may have; a later one overrides an earlier one. */
    public List<String> files() {
        return ConfigFormat.extensions()
                .map(extension ->
                        prefix() + ConfigKeys.FILE_NAME + (profile.isEmpty() ? "" : "-" + profile) + extension)
                .toList();
    }

    /** Returns the name of the property in a single key. */
    public String propertyOf(String key) {
        return key.substring(singles().length()).replace('/', '.');
    }

    static boolean contain(Collection<ConfigScope> scopes, String key) {
        return scopes.stream()
                .anyMatch(scope -> scope.isSingle(key) || scope.files().contains(key));
    }
}
