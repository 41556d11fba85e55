package dev.pharos.spring.internal.discovery;

import feign.Capability;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.loadbalancer.HttpRequestLoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.ClassUtils;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/**
 * Adds {@link Failover} to each of Spring Cloud's load-balanced clients that the application has. An application that
 * has enabled Spring Cloud's own retries keeps those instead.
 */
@AutoConfiguration(
        after = LoadBalancerAutoConfiguration.class,
        afterName = "dev.pharos.spring.PharosDiscoveryAutoConfiguration",
        before = {BlockingLoadBalancerClientAutoConfiguration.class, ReactorLoadBalancerClientAutoConfiguration.class})
@ConditionalOnBean({PharosDiscoveryClient.class, LoadBalancerClientFactory.class})
@ConditionalOnBooleanProperty(name = "pharos.discovery.load-balancer", matchIfMissing = true)
public final class FailoverAutoConfiguration {
    public static final String SPRING_RETRIES = "spring.cloud.loadbalancer.retry";

    /** Failover does not cover the instances of these registries, which an application uses during a migration. */
    private static final List<String> OTHER_REGISTRIES = List.of(
            "org.springframework.cloud.netflix.eureka.EurekaDiscoveryClient",
            "org.springframework.cloud.consul.discovery.ConsulDiscoveryClient",
            "org.springframework.cloud.zookeeper.discovery.ZookeeperDiscoveryClient",
            "com.alibaba.cloud.nacos.discovery.NacosDiscoveryClient");

    /** Returns whether the application relies on spring-retry, instead of merely having it on its class path. */
    public static boolean needsSpringRetries(Environment environment) {
        return ClassUtils.isPresent("org.springframework.retry.support.RetryTemplate", null)
                && (OTHER_REGISTRIES.stream().anyMatch(name -> ClassUtils.isPresent(name, null))
                        || Binder.get(environment)
                                .bind("spring.cloud.loadbalancer", Bindable.mapOf(String.class, String.class))
                                .orElseGet(Map::of)
                                .keySet()
                                .stream()
                                .anyMatch(key -> ("." + key).contains(".retry.")));
    }

    /** RestClient and RestTemplate. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ClientHttpResponse.class)
    static class Blocking {
        /** Spring 6, whose headers are a map, skips the interceptors that follow the load balancer in a retry. */
        private static final boolean REPEATS_INTERCEPTORS = !Map.class.isAssignableFrom(HttpHeaders.class);

        @Bean
        @ConditionalOnMissingBean
        LoadBalancerClient pharosLoadBalancerClient(LoadBalancerClientFactory factory) {
            return new BlockingLoadBalancerClient(factory) {
                @Override
                public <T> T execute(String service, LoadBalancerRequest<T> request) throws IOException {
                    if (!(request instanceof HttpRequestLoadBalancerRequest<T> http) || http.getHttpRequest() == null) {
                        return super.execute(service, request);
                    }
                    HttpHeaders headers = http.getHttpRequest().getHeaders();
                    Map<String, List<String>> original = new LinkedHashMap<>();
                    headers.forEach((name, values) -> original.put(name, new ArrayList<>(values)));
                    AtomicBoolean isRetry = new AtomicBoolean();
                    return Failover.blocking(
                            Failover.newCall(
                                    http.getHttpRequest().getMethod().name(),
                                    http.getHttpRequest().getURI(),
                                    true),
                            () -> {
                                if (isRetry.getAndSet(true) && REPEATS_INTERCEPTORS) {
                                    restore(headers, original);
                                }
                                return super.execute(service, request);
                            },
                            response -> response instanceof ClientHttpResponse received
                                    ? received.getStatusCode().value()
                                    : HttpStatus.OK.value(),
                            response -> ((ClientHttpResponse) response).close());
                }
            };
        }

        /** The application's interceptors run again for each attempt, and would add their headers twice. */
        private static void restore(HttpHeaders headers, Map<String, List<String>> original) {
            HttpHeaders writable = new HttpHeaders(headers);
            writable.clear();
            original.forEach(writable::addAll);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClient.class)
    @ConditionalOnBooleanProperty(name = SPRING_RETRIES + ".enabled", havingValue = false, matchIfMissing = true)
    static class Reactive {
        @Bean
        @ConditionalOnMissingBean
        ReactorLoadBalancerExchangeFilterFunction pharosExchangeFilter(
                LoadBalancerClientFactory factory, ObjectProvider<LoadBalancerClientRequestTransformer> transformers) {
            return new ReactorLoadBalancerExchangeFilterFunction(
                    factory, transformers.orderedStream().toList()) {
                @Override
                public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
                    boolean hasNoBody = request.body() == BodyInserters.empty();
                    return Mono.defer(() -> Failover.reactive(
                            Failover.newCall(request.method().name(), request.url(), hasNoBody),
                            Mono.defer(() -> super.filter(request, next)),
                            response -> response.statusCode().value(),
                            response -> response.releaseBody().onErrorComplete().subscribe()));
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Capability.class)
    @ConditionalOnBooleanProperty(name = SPRING_RETRIES + ".enabled", havingValue = false)
    static class Feign {
        @Bean
        Capability pharosFeignFailover() {
            return new FeignFailover();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(GlobalFilter.class)
    static class Gateway {
        @Bean
        GlobalFilter pharosGatewayFailover() {
            return new GatewayFailover();
        }
    }
}
