package dev.pharos.spring.internal.discovery;

import dev.pharos.discovery.DiscoveryClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Spring Cloud loads this into a child context for each service that the application calls. */
public final class WeightedLoadBalancerConfiguration {
    /** A fallback, because the application's own default configuration may be loaded after this one. */
    @Bean
    @Fallback
    @ConditionalOnMissingBean(ReactorLoadBalancer.class)
    WeightedLoadBalancer pharosLoadBalancer(
            Environment environment, DiscoveryClient discovery, ObjectProvider<ServiceInstanceListSupplier> instances) {
        String service = environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
        return new WeightedLoadBalancer(discovery.service(service), SingletonSupplier.of(instances::getObject));
    }
}
