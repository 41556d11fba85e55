package dev.pharos.spring;

import dev.pharos.app.Pharos;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.spring.internal.connection.PharosProperties;
import dev.pharos.spring.internal.discovery.FailoverAutoConfiguration;
import dev.pharos.spring.internal.discovery.OtherRegistries;
import dev.pharos.spring.internal.discovery.PharosDiscoveryClient;
import dev.pharos.spring.internal.discovery.PharosDiscoveryClient.LookupProperties;
import dev.pharos.spring.internal.discovery.PharosReactiveDiscoveryClient;
import dev.pharos.spring.internal.discovery.WeightedLoadBalancerConfiguration;
import dev.pharos.spring.internal.registration.PharosAutoRegistration;
import dev.pharos.spring.internal.registration.PharosRegistration;
import dev.pharos.spring.internal.registration.PharosServiceRegistry;
import dev.pharos.spring.internal.registration.RegistrationFactory;
import dev.pharos.spring.internal.registration.RegistrationProperties;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.StringUtils;

/**
 * Registers the application, and connects Spring Cloud's discovery and load balancing to Pharos.
 *
 * @hidden
 */
@AutoConfiguration(
        after = PharosAutoConfiguration.class,
        before = {
            CommonsClientAutoConfiguration.class,
            ReactiveCommonsClientAutoConfiguration.class,
            ServiceRegistryAutoConfiguration.class
        })
@ConditionalOnBooleanProperty(
        name = {"pharos.enabled", "pharos.discovery.enabled"},
        matchIfMissing = true)
@ConditionalOnDiscoveryEnabled
@EnableConfigurationProperties({
    LookupProperties.class,
    RegistrationProperties.class,
    RegistrationProperties.Address.class,
    RegistrationProperties.Attributes.class,
    RegistrationProperties.Check.class
})
public final class PharosDiscoveryAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    DiscoveryOptions pharosDiscoveryOptions(
            RegistrationProperties.Attributes own,
            PharosProperties connection,
            LookupProperties lookup,
            ObjectProvider<DiscoveryMetrics> metrics) {
        DiscoveryOptions options =
                DiscoveryOptions.defaults().withMetrics(metrics.getIfAvailable(() -> DiscoveryMetrics.NONE));
        options = options.withLoadBalancer(options.loadBalancer().withMaxRetries(lookup.maxRetries()));
        if (StringUtils.hasText(own.instanceZone())) {
            options = options.withLoadBalancer(options.loadBalancer().withPreferredZone(own.instanceZone()));
        }
        if (StringUtils.hasText(connection.site())) {
            options = options.withSite(connection.site());
        }
        return options;
    }

    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    DiscoveryClient pharosDiscovery(Pharos pharos) {
        return pharos.discovery();
    }

    @Bean
    PharosDiscoveryClient pharosDiscoveryClient(
            DiscoveryClient discovery, LookupProperties lookup, ApplicationContext context) {
        return new PharosDiscoveryClient(discovery, lookup, context, new OtherRegistries(context));
    }

    @Bean
    @ConditionalOnClass(name = "org.springframework.web.reactive.function.client.WebClient")
    @ConditionalOnBooleanProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
    PharosReactiveDiscoveryClient pharosReactiveDiscoveryClient(PharosDiscoveryClient client) {
        return new PharosReactiveDiscoveryClient(client);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBooleanProperty(name = "spring.cloud.service-registry.enabled", matchIfMissing = true)
    static class Registering {
        /** A fallback, so that the application can also register in another registry during a migration. */
        @Bean
        @Fallback
        PharosServiceRegistry pharosServiceRegistry(DiscoveryClient discovery) {
            return new PharosServiceRegistry(discovery);
        }

        @Bean
        @Fallback
        @ConditionalOnMissingBean
        PharosRegistration pharosRegistration(
                ApplicationContext context, DiscoveryClient discovery, InetUtils network) {
            return new RegistrationFactory(
                            context.getEnvironment(),
                            context.getBean(RegistrationProperties.class),
                            context.getBean(RegistrationProperties.Address.class),
                            context.getBean(RegistrationProperties.Attributes.class),
                            context.getBean(RegistrationProperties.Check.class))
                    .toRegistration(discovery, network);
        }

        @Bean
        @Fallback
        @ConditionalOnBooleanProperty(
                name = "spring.cloud.service-registry.auto-registration.enabled",
                matchIfMissing = true)
        PharosAutoRegistration pharosAutoRegistration(
                ApplicationContext context,
                PharosServiceRegistry registry,
                PharosRegistration instance,
                RegistrationProperties properties,
                LookupProperties lookup) {
            return new PharosAutoRegistration(context, registry, instance, properties, lookup.timeout());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBooleanProperty(name = "pharos.discovery.load-balancer", matchIfMissing = true)
    @LoadBalancerClients(defaultConfiguration = WeightedLoadBalancerConfiguration.class)
    static class Balancing {}

    /** Changes the defaults of Spring Cloud that assume a registry which must be polled. */
    static final class Defaults implements EnvironmentPostProcessor {
        @Override
        public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
            if (environment.getProperty("pharos.enabled", Boolean.class, true)
                    && environment.getProperty("pharos.discovery.enabled", Boolean.class, true)) {
                MutablePropertySources sources = environment.getPropertySources();
                Map<String, Object> defaults = Map.of(
                        // The cache would keep calling an instance for 35 seconds after it has drained.
                        "spring.cloud.loadbalancer.cache.enabled",
                        false,
                        // It only warns that there is no cache.
                        "logging.level." + ServiceInstanceListSupplierBuilder.class.getName(),
                        "error",
                        // The query would make every application watch all services.
                        "spring.cloud.discovery.client.health-indicator.use-services-query",
                        false);
                sources.addLast(new MapPropertySource("pharosDefaults", defaults));
                if (environment.getProperty("pharos.discovery.load-balancer", Boolean.class, true)
                        && !FailoverAutoConfiguration.needsSpringRetries(environment)) {
                    // Otherwise, the mere presence of spring-retry would replace the failover of Pharos.
                    sources.addLast(new MapPropertySource(
                            "pharosFailover", Map.of(FailoverAutoConfiguration.SPRING_RETRIES + ".enabled", false)));
                }
                if (environment.getProperty("pharos.discovery.register", Boolean.class, true)) {
                    sources.addLast(new MapPropertySource("pharosMark", OtherRegistries.MARKING_PROPERTIES));
                }
            }
        }
    }
}
