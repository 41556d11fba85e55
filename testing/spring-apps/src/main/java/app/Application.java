package app;

import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** A service that answers with its configuration, and calls others. It has no code for any registry. */
@SpringBootApplication
@EnableConfigurationProperties(Application.Shop.class)
@RestController
public class Application {
    /** Its configuration. */
    @ConfigurationProperties("shop")
    public static class Shop {
        private volatile String city = "nowhere";
        private volatile int days;
        private volatile boolean closed;

        public String getCity() {
            return city;
        }

        public void setCity(String city) {
            this.city = city;
        }

        public int getDays() {
            return days;
        }

        public void setDays(int days) {
            this.days = days;
        }

        public boolean isClosed() {
            return closed;
        }

        public void setClosed(boolean closed) {
            this.closed = closed;
        }
    }

    private final Shop shop;
    private final DiscoveryClient discovery;
    private final RestTemplate rest;
    private final int port;

    Application(
            Shop shop, DiscoveryClient discovery, @LoadBalanced RestTemplate rest, @Value("${server.port}") int port) {
        this.shop = shop;
        this.discovery = discovery;
        this.rest = rest;
        this.port = port;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }

    @Bean
    @LoadBalanced
    static RestTemplate rest() {
        return new RestTemplate();
    }

    @GetMapping("/shop")
    String shop() {
        return port + " " + shop.getCity() + " " + shop.getDays() + (shop.isClosed() ? " closed" : "");
    }

    @GetMapping("/ready")
    ResponseEntity<Void> ready() {
        return ResponseEntity.status(shop.isClosed() ? 503 : 200).build();
    }

    @GetMapping("/call/{service}")
    String call(@PathVariable String service) {
        return shop() + ", " + rest.getForObject("http://" + service + "/shop", String.class);
    }

    @GetMapping("/instances/{service}")
    String instances(@PathVariable String service) {
        List<Integer> ports = discovery.getInstances(service).stream().map(ServiceInstance::getPort).sorted().toList();
        return ports.toString();
    }
}
