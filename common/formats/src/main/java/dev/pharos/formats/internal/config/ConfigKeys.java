package dev.pharos.formats.internal.config;

import java.util.Locale;

/**
 * The layout of the keys of a configuration prefix. For {@code config/}:
 *
 * <pre>
 *   config/FILE                        a file or a single property, with its {@link ConfigMarker}s
 *   config.history/versions/NUMBER     a {@link ConfigVersion}
 *   config.history/contents/HASH       a content that versions refer to
 *   config.status/APPLICATION/ID       a {@link ConfigReport}, while a question requests it
 * </pre>
 *
 * @param prefix empty, or ends with a slash
 */
public record ConfigKeys(String prefix) {
    public static final ConfigKeys DEFAULT = new ConfigKeys("config/");

    /** The name of the files and keys that all applications read. */
    public static final String SHARED_APPLICATION = "application";

    public ConfigKeys {
        prefix = prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/";
    }

    private String sibling(String name) {
        return prefix.substring(0, Math.max(0, prefix.length() - 1)) + "." + name + "/";
    }

    public String versions() {
        return sibling("history") + "versions/";
    }

    String version(long number) {
        return versions() + String.format(Locale.ROOT, "%010d", number);
    }

    public String contents() {
        return sibling("history") + "contents/";
    }

    public String reports() {
        return sibling("status");
    }

    public String reports(String application) {
        return reports() + application + "/";
    }

    /** Returns whether a key is a file or a single key of an application, or of one of its profiles. */
    public boolean belongsTo(String key, String application) {
        return key.startsWith(prefix + application)
                && key.substring((prefix + application).length()).matches("([.]|-[^/]*[.])[a-z]+|(,[^/]*)?/.*");
    }

    /** Returns the marker of a question to all readers of the named configuration. */
    public ConfigMarker question(String name, String token) {
        return new ConfigMarker(prefix + name + "/", ConfigMarker.Kind.ASK, token);
    }
}
