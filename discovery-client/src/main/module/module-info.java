/** An automatic module could not require the client and the recipes, so every application would have to. */
module dev.pharos.discovery {
    requires transitive dev.pharos.recipes;
    requires transitive java.net.http;
    requires com.google.common;
    requires com.google.gson;
    requires java.management;
    requires org.pcollections;
    requires static org.jspecify;
    requires static com.google.errorprone.annotations;

    exports dev.pharos.app;
    exports dev.pharos.discovery;
    exports dev.pharos.discovery.admin;
    exports dev.pharos.discovery.catalog;
    exports dev.pharos.discovery.etcdnaming;
    exports dev.pharos.discovery.grpc;
    exports dev.pharos.discovery.health;
    exports dev.pharos.discovery.health.probe;
    exports dev.pharos.discovery.http;
    exports dev.pharos.discovery.internal;
    exports dev.pharos.discovery.loadbalancer;
    exports dev.pharos.discovery.metrics;
    exports dev.pharos.discovery.model;
    exports dev.pharos.discovery.registration;

    provides io.grpc.LoadBalancerProvider with
            dev.pharos.discovery.grpc.PharosLoadBalancerProvider;
}
