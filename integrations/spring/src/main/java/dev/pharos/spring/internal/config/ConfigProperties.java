package dev.pharos.spring.internal.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Where imported configuration is stored, and how it is refreshed.
 *
 * @param enabled Whether to import configuration if spring.config.import asks for it.
 * @param prefix Folder of the keys.
 * @param home Site in which the configuration is written. Other sites read their copy of it. Needs pharos.site.
 * @param name Name of this application's configuration. The value of spring.application.name by default.
 * @param defaultContext Name of the configuration that all applications share.
 * @param profileSeparator Text between the name and the profile in the folder of single keys.
 * @param format How to read the single key named by data-key. Files are recognised by their extension.
 * @param dataKey The single key that contains a whole document, if the format is yaml or properties.
 */
@ConfigurationProperties("pharos.config")
public record ConfigProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("config") String prefix,
        @Nullable String home,
        @Nullable String name,
        @DefaultValue("application") String defaultContext,
        @DefaultValue(",") String profileSeparator,
        @DefaultValue("key-value") Format format,
        @DefaultValue("data") String dataKey,
        @DefaultValue Watch watch) {

    /**
     * The start of the application.
     *
     * @param timeout How long the first import waits for servers that are slow to answer.
     * @param cacheDir Folder that keeps the last good configuration; ~/.pharos/config by default, and none if empty.
     */
    @ConfigurationProperties("pharos.config")
    public record Start(
            @DefaultValue("30s") Duration timeout, @Nullable String cacheDir) {}

    /** The formats of Spring Cloud Consul. {@code KEY_VALUE} and {@code FILES} both read single keys and files. */
    public enum Format {
        KEY_VALUE,
        FILES,
        YAML,
        PROPERTIES;

        boolean isDocument() {
            return this == YAML || this == PROPERTIES;
        }
    }

    /**
     * The refresh at run time.
     *
     * @param enabled Whether to refresh the application when its configuration changes.
     * @param delay How long changes are batched before a refresh.
     */
    public record Watch(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("100ms") Duration delay) {}
}
