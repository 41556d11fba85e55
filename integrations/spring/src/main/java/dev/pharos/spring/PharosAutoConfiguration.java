package dev.pharos.spring;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.metrics.MicrometerClientMetrics;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.discovery.metrics.MicrometerDiscoveryMetrics;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.recipes.session.Session;
import dev.pharos.spring.coordination.GuardedMethodPostProcessor;
import dev.pharos.spring.coordination.InternalLeaderships;
import dev.pharos.spring.coordination.Leaderships;
import dev.pharos.spring.coordination.NamedLocks;
import dev.pharos.spring.integration.PharosLockRegistry;
import dev.pharos.spring.internal.actuator.InstanceHealth;
import dev.pharos.spring.internal.actuator.ObservingTracer;
import dev.pharos.spring.internal.actuator.PharosEndpoint;
import dev.pharos.spring.internal.actuator.PharosHealthIndicator;
import dev.pharos.spring.internal.config.ConfigProperties;
import dev.pharos.spring.internal.config.ConfigRefresher;
import dev.pharos.spring.internal.config.ImportedConfig;
import dev.pharos.spring.internal.config.SwappableProperties;
import dev.pharos.spring.internal.connection.ClientFactory;
import dev.pharos.spring.internal.connection.PharosProperties;
import dev.pharos.spring.internal.registration.PharosServiceRegistry;
import dev.pharos.spring.messaging.ListenerContainer;
import dev.pharos.spring.messaging.PharosMessaging;
import dev.pharos.test.LocalCluster;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.bootstrap.BootstrapContext;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the client, the locks and elections, the refresh of imported configuration, and the Actuator's parts.
 *
 * @hidden
 */
@AutoConfiguration(after = RefreshAutoConfiguration.class)
@ConditionalOnBooleanProperty(name = "pharos.enabled", matchIfMissing = true)
@EnableConfigurationProperties({PharosProperties.class, ConfigProperties.class, ConfigProperties.Start.class})
public final class PharosAutoConfiguration {
    /**
     * Spring Cloud makes the bootstrap context a bean. Tests can create contexts that have none. That of a parent is
     * ignored, because this context would close the parent's clients.
     */
    private static <T> @Nullable T fromBootstrap(ConfigurableListableBeanFactory beans, Class<T> type) {
        return beans.getBeansOfType(BootstrapContext.class, false, false).values().stream()
                .findFirst()
                .map(context -> context.getOrElse(type, null))
                .orElse(null);
    }

    @Bean
    ClientFactory pharosClientFactory(ConfigurableListableBeanFactory beans) {
        return Objects.requireNonNullElseGet(fromBootstrap(beans, ClientFactory.class), ClientFactory::new);
    }

    @Bean
    @ConditionalOnMissingBean
    Client pharosClient(
            ClientFactory factory,
            PharosProperties properties,
            Environment environment,
            ObjectProvider<ClientMetrics> metrics) {
        Client client =
                factory.create(properties, Binder.get(environment), metrics.getIfAvailable(() -> ClientMetrics.NONE));
        factory.logTarget(properties);
        return client;
    }

    @Bean
    @ConditionalOnMissingBean
    Pharos pharos(
            Client client,
            PharosProperties properties,
            Environment environment,
            ObjectProvider<DiscoveryOptions> discovery,
            ObjectProvider<ObservationRegistry> observations) {
        // Spring's own hook first finishes the requests and jobs, which may still need their locks.
        SessionPositions.disableShutdownHook(client);
        InternalClients.attachments(client)
                .get(
                        Telemetry.Tracer.class,
                        () -> new ObservingTracer(
                                SingletonSupplier.of(() -> observations.getIfUnique(() -> ObservationRegistry.NOOP))));
        String name = properties
                .applicationName(Binder.get(environment))
                .or(client::application)
                .orElse(ApplicationKeys.DEFAULT_NAME);
        return Pharos.of(
                name,
                client,
                new PharosOptions(
                        properties.sessionTtl(),
                        properties.cacheDirectory(),
                        discovery.getIfAvailable(DiscoveryOptions::defaults)));
    }

    @Bean
    PharosMessaging pharosMessaging(Pharos pharos, ConfigurableListableBeanFactory beans) {
        return new PharosMessaging(pharos, beans);
    }

    @Bean
    ListenerContainer pharosListenerContainer(
            ConfigurableListableBeanFactory beans,
            Pharos pharos,
            PharosMessaging messaging,
            PharosProperties properties,
            ClientFactory factory) {
        return new ListenerContainer(beans, pharos, messaging, factory.isOffline(properties));
    }

    @Bean
    static SwappableProperties pharosSwappableProperties(ConfigurableListableBeanFactory beans) {
        return new SwappableProperties(beans, fromBootstrap(beans, ImportedConfig.class) != null);
    }

    /** Handlers and holders are told first, because Spring waits for their threads and destroys their beans. */
    @Bean
    ApplicationListener<ContextClosedEvent> pharosShutdown(
            Leaderships leaderships, ConfigurableApplicationContext context) {
        return event -> {
            if (context.equals(event.getApplicationContext())) {
                // Spring may cancel the schedules only after this wait, and jobs would start meanwhile.
                context.getBeansOfType(ScheduledTaskHolder.class, false, false)
                        .values()
                        .forEach(holder -> holder.getScheduledTasks().forEach(task -> task.cancel(false)));
                InternalLeaderships.beginStop(leaderships);
                // A parent context goes on using its own bean.
                context.getBeansOfType(Pharos.class, false, false).values().forEach(Pharos::drainRecipes);
            }
        };
    }

    /** Lazy, like its users, so that an application without locks renews no lease for them. */
    @Bean(destroyMethod = "")
    @Lazy
    @ConditionalOnMissingBean
    Session pharosSession(Pharos pharos) {
        return pharos.session();
    }

    @Bean
    @Lazy
    NamedLocks pharosLocks(Pharos pharos) {
        return new NamedLocks(pharos);
    }

    @Bean
    @Lazy
    Leaderships pharosLeaderships(Pharos pharos) {
        return new Leaderships(pharos);
    }

    @Bean
    static GuardedMethodPostProcessor pharosGuardedMethodPostProcessor(
            Environment environment, ConfigurableListableBeanFactory beans) {
        return new GuardedMethodPostProcessor(environment, beans);
    }

    /** Null if the application imports nothing. */
    @Bean
    @DependsOn("pharosClientFactory")
    @Nullable
    ImportedConfig pharosImportedConfig(ConfigurableListableBeanFactory beans) {
        return fromBootstrap(beans, ImportedConfig.class);
    }

    @Bean
    @ConditionalOnBean(ContextRefresher.class)
    ConfigRefresher pharosConfigRefresher(
            ConfigurableApplicationContext context, ObjectProvider<ImportedConfig> config) {
        InstanceHealth health = new InstanceHealth(context);
        return new ConfigRefresher(
                context, Optional.ofNullable(config.getIfAvailable()), health::instance, health::healthProblem);
    }

    /** Lets a test stop and start the embedded server. The factory closes the cluster, after its clients. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LocalCluster.class)
    @ConditionalOnProperty("pharos.embedded.enabled")
    static class EmbeddedClusterConfiguration {
        @Bean(destroyMethod = "")
        @Lazy
        LocalCluster pharosLocalCluster(ClientFactory factory, PharosProperties properties) {
            return factory.embeddedServer(properties.embedded()).cluster();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static class Integration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        PharosLockRegistry pharosLockRegistry(NamedLocks locks) {
            return new PharosLockRegistry(locks);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        ClientMetrics pharosClientMetrics(ObjectProvider<MeterRegistry> registry) {
            MeterRegistry meters = registry.getIfUnique();
            return meters == null ? ClientMetrics.NONE : new MicrometerClientMetrics(meters);
        }

        @Bean
        MeterBinder pharosConfigMetrics(ObjectProvider<ImportedConfig> config) {
            return meters -> config.ifAvailable(imported -> Gauge.builder(
                            "pharos.config.outdated", () -> imported.problem().isPresent() ? 1 : 0)
                    .description("1 if the application rejected or cannot read the cluster's configuration")
                    .register(meters));
        }

        @Bean
        @ConditionalOnMissingBean
        DiscoveryMetrics pharosDiscoveryMetrics(ObjectProvider<MeterRegistry> registry) {
            MeterRegistry meters = registry.getIfUnique();
            return meters == null ? DiscoveryMetrics.NONE : new MicrometerDiscoveryMetrics(meters);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @EnableConfigurationProperties(PharosHealthIndicator.Properties.class)
    static class HealthReport {
        @Bean
        @ConditionalOnEnabledHealthIndicator("pharos")
        @ConditionalOnMissingBean(name = "pharosHealthIndicator")
        PharosHealthIndicator pharosHealthIndicator(
                Pharos pharos, PharosHealthIndicator.Properties properties, ObjectProvider<ImportedConfig> config) {
            return new PharosHealthIndicator(pharos, properties, Optional.ofNullable(config.getIfAvailable()));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
    static class ActuatorEndpoint {
        @Bean
        @ConditionalOnAvailableEndpoint
        PharosEndpoint pharosEndpoint(
                ObjectProvider<DiscoveryClient> discovery,
                ObjectProvider<PharosServiceRegistry> registry,
                ObjectProvider<ImportedConfig> config,
                ConfigurableListableBeanFactory beans) {
            // Asking for the lazy bean would open its session.
            return new PharosEndpoint(
                    discovery,
                    registry,
                    config,
                    () -> beans.getSingleton("pharosLeaderships") instanceof Leaderships joined
                            ? joined.states()
                            : Map.of());
        }
    }
}
