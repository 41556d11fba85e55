package dev.pharos.discovery.faults;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.registration.RegistrationRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

/** Registers instances of a service until it is terminated. Arguments: {@code SERVICE FIRST END TTL ENDPOINT...}. */
final class RegisteringProgram {
    private RegisteringProgram() {}

    public static void main(String[] arguments) throws InterruptedException {
        String[] endpoints = List.of(arguments).subList(4, arguments.length).toArray(String[]::new);
        Client client = Client.connect(endpoints);
        DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());

        IntStream.range(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]))
                .forEach(number -> discovery.register(RegistrationRequest.of(arguments[0])
                        .withId("i" + number)
                        .withHost("10.0.0." + number)
                        .withPort("http", 80)
                        .withTtl(Duration.parse(arguments[3]))
                        .withDrainTimeout(Duration.ofMillis(200))));
        new CountDownLatch(1).await();
    }
}
