package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootApplication
@EnableFeignClients
@EnableScheduling
public class ShopApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    @Bean
    @LoadBalanced
    static RestClient.Builder restClient(RestClientBuilderConfigurer configurer) {
        return configurer.configure(RestClient.builder()); // keeps Boot's tracing and JSON settings
    }

    @FeignClient("orders")
    interface OrdersClient {
        @GetMapping("/status")
        String status();
    }

    @RestController
    static class Shop {
        private final RestClient http;
        private final OrdersClient orders;

        Shop(RestClient.Builder http, OrdersClient orders) {
            this.http = http.build();
            this.orders = orders;
        }

        @GetMapping("/rest")
        String withRestClient() {
            return http.get().uri("http://orders/status").retrieve().body(String.class);
        }

        @GetMapping("/feign")
        String withFeign() {
            return orders.status();
        }
    }
}
