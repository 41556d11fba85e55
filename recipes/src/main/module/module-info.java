/**
 * An automatic module cannot require anything, so the JVM would not resolve the libraries below that are real modules.
 * The other Pharos libraries use the internal packages.
 */
module dev.pharos.recipes {
    requires transitive dev.pharos.client;
    requires transitive dev.pharos.formats;
    requires com.google.common;
    requires com.google.gson;
    requires org.pcollections;
    requires org.snakeyaml.engine;
    requires static org.jspecify;
    requires static com.google.errorprone.annotations;

    exports dev.pharos.recipes;
    exports dev.pharos.recipes.atomic;
    exports dev.pharos.recipes.barrier;
    exports dev.pharos.recipes.cache;
    exports dev.pharos.recipes.config;
    exports dev.pharos.recipes.election;
    exports dev.pharos.recipes.internal.config;
    exports dev.pharos.recipes.internal.contention;
    exports dev.pharos.recipes.internal.retry;
    exports dev.pharos.recipes.internal.telemetry;
    exports dev.pharos.recipes.lock;
    exports dev.pharos.recipes.queue;
    exports dev.pharos.recipes.session;
    exports dev.pharos.recipes.stm;
    exports dev.pharos.recipes.topic;
}
