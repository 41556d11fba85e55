package dev.pharos.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.PickedInstance;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the objects an application holds have a readable {@code toString}. */
final class ToStringTest {
    private static final Path CLASSES = Path.of("target/classes");

    @Test
    void every_public_class_with_objects_has_a_toString() throws IOException {
        try (Stream<Path> files = Files.walk(CLASSES)) {
            List<String> missing = files.map(file -> CLASSES.relativize(file).toString())
                    .filter(file -> file.endsWith(".class") && !file.endsWith("-info.class"))
                    .filter(file -> !file.contains("/internal/"))
                    .map(ToStringTest::load)
                    .filter(type -> Modifier.isPublic(type.getModifiers()) && hasObjects(type) && !hasToString(type))
                    .map(Class::getName)
                    .toList();
            assertThat(missing).isEmpty();
        }
    }

    private static Class<?> load(String file) {
        try {
            return Class.forName(
                    file.substring(0, file.length() - ".class".length()).replace('/', '.'));
        } catch (ClassNotFoundException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Records, enums and exceptions have a {@code toString}, and classes with only static methods have no objects. */
    private static boolean hasObjects(Class<?> type) {
        return !type.isRecord()
                && !type.isEnum()
                && !type.isInterface()
                && !Throwable.class.isAssignableFrom(type)
                && Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(method -> Modifier.isPublic(method.getModifiers()) && !isStatic(method));
    }

    private static boolean isStatic(Method method) {
        return Modifier.isStatic(method.getModifiers());
    }

    private static boolean hasToString(Class<?> type) {
        try {
            return type.getMethod("toString").getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Test
    @Timeout(120)
    void registrations_views_and_picks_show_their_state(@TempDir Path folder) throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder);
                Client client = Client.connect(cluster.endpoint());
                DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
                Registration registration = discovery.register(RegistrationRequest.of("orders")
                        .withHost("10.0.0.7")
                        .withPort("http", 80)
                        .withDrainTimeout(Duration.ZERO))) {
            registration.awaitRegistered(Duration.ofMinutes(1));
            assertThat(registration).hasToString("Registration of orders/10.0.0.7:80 at 10.0.0.7:80: REGISTERED");
            ServiceView view = discovery.service("orders");
            try (PickedInstance pick = view.awaitPick(Duration.ofMinutes(1))) {
                assertThat(pick).hasToString("PickedInstance orders/10.0.0.7:80 at 10.0.0.7:80");
            }
            assertThat(view.toString()).startsWith("ServiceView of orders, instances: 1, available: 1, revision: ");
            assertThat(discovery.toString())
                    .startsWith("DiscoveryClient at [" + cluster.endpoint() + "], services: [ServiceView of orders");
            ServiceLoadBalancer balancer = view.balancer(view.options());
            assertThat(balancer.toString()).startsWith("ServiceLoadBalancer, instances: 1");
        }
    }
}
