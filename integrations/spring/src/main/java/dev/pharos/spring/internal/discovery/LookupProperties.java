package dev.pharos.spring.internal.discovery;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How the application finds services.
 *
 * @param enabled Whether to register this application and to find others.
 * @param order Position among the application's discovery clients. The lowest that knows a service answers.
 * @param timeout How long the first lookup of a service, and the registration at the start, wait for the registry.
 * @param cacheDir Folder that keeps the known instances, so that the application can start during an outage.
 * @param loadBalancer Whether Pharos chooses among the instances, instead of Spring Cloud's round robin.
 */
@ConfigurationProperties("pharos.discovery")
public record LookupProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("-100") int order,
        @DefaultValue("5s") Duration timeout,
        @Nullable String cacheDir,
        @DefaultValue("true") boolean loadBalancer) {}
