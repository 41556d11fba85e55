package dev.pharos.formats.internal.config;

import java.util.Locale;

/**
 * The keys of one application's configuration. For the root {@code config/}:
 *
 * <pre>
 *   config/APP/application.yml             a file, with its {@link ConfigMarker}s
 *   config/APP/application-PROFILE.yml     the file of a profile
 *   config/APP/a/b                         the single property a.b
 *   config/APP/&#64;PROFILE/a/b                the same for a profile
 *   config.history/APP/versions/NUMBER     a {@link ConfigVersion}
 *   config.history/APP/contents/HASH       a content that versions refer to
 *   config.status/APP/ID                   a {@link ConfigReport}, while a question requests it
 * </pre>
 *
 * @param root empty, or ends with a slash
 */
public record ConfigKeys(String root, String application) {
    public static final String DEFAULT_ROOT = "config/";

    /** The name of the configuration that all applications read. */
    public static final String SHARED_APPLICATION = "application";

    /** The name of each file, before its profile and its extension. */
    public static final String FILE_NAME = "application";

    public static final String PROFILE_MARK = "@";

    public ConfigKeys {
        root = root.isEmpty() || root.endsWith("/") ? root : root + "/";
        if (application.isEmpty() || application.contains("/")) {
            throw new IllegalArgumentException("the application name must not be empty or contain a slash: \""
                    + application + "\"; use a name such as orders");
        }
    }

    public static ConfigKeys of(String application) {
        return new ConfigKeys(DEFAULT_ROOT, application);
    }

    public ConfigKeys withApplication(String other) {
        return new ConfigKeys(root, other);
    }

    /** Returns the keys of the application to which a key under the root belongs. */
    public ConfigKeys ownerOf(String key) {
        return withApplication(key.substring(root.length()).split("/", 2)[0]);
    }

    public ConfigKeys shared() {
        return withApplication(SHARED_APPLICATION);
    }

    public boolean isShared() {
        return application.equals(SHARED_APPLICATION);
    }

    public String prefix() {
        return root + application + "/";
    }

    /** Returns whether a key with the {@link #prefix} is a file, and not a single property. */
    public boolean isFile(String key) {
        return key.substring(prefix().length()).matches(FILE_NAME + "(-[^/]+)?[.][a-z]+")
                && ConfigFormat.of(key).isPresent();
    }

    private String sibling(String name) {
        return root.substring(0, Math.max(0, root.length() - 1)) + "." + name + "/";
    }

    public String allHistories() {
        return sibling("history");
    }

    public String history() {
        return allHistories() + application + "/";
    }

    public String versions() {
        return history() + "versions/";
    }

    String version(long number) {
        return versions() + String.format(Locale.ROOT, "%010d", number);
    }

    public String contents() {
        return history() + "contents/";
    }

    public String allReports() {
        return sibling("status");
    }

    public String reports() {
        return allReports() + application + "/";
    }

    /** Returns the marker of a new question to all readers of this configuration. */
    public ConfigMarker newQuestion() {
        return new ConfigMarker(prefix(), ConfigMarker.Kind.ASK, ConfigMarker.newToken());
    }
}
