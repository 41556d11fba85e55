package dev.pharos.spring.internal.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Where imported configuration is stored, and how it is refreshed.
 *
 * @param enabled Whether to import configuration if spring.config.import requests it.
 * @param prefix Prefix of the configuration keys.
 * @param home Site in which the configuration is written. Other sites read their own copy. Requires pharos.site.
 * @param name Name of this application's configuration. Defaults to the name of the application.
 * @param defaultContext Name of the configuration that all applications share.
 * @param format Format of the key that data-key names. Files are recognised by their extension.
 * @param dataKey Name of the key that contains a whole document, if the format is yaml or properties.
 */
@ConfigurationProperties("pharos.config")
public record ConfigProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("config") String prefix,
        @Nullable String home,
        @Nullable String name,
        @DefaultValue("application") String defaultContext,

        @DefaultValue("key-value") Format format,
        @DefaultValue("data") String dataKey,
        @DefaultValue Watch watch) {

    /**
     * Properties that apply at startup.
     *
     * @param timeout How long the first import waits for servers that are slow to respond.
     */
    @ConfigurationProperties("pharos.config")
    public record Start(@DefaultValue("30s") Duration timeout) {}

    /** The formats of Spring Cloud Consul. {@code KEY_VALUE} and {@code FILES} both read individual keys and files. */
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
     * Properties for refreshing the configuration at run time.
     *
     * @param enabled Whether to refresh the application when its configuration changes.
     * @param delay How long changes are batched before a refresh.
     */
    public record Watch(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("100ms") Duration delay) {}
}
