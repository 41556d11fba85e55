package orders;

import dev.pharos.spring.coordination.PharosLeaderOnly;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@EnableScheduling
public class OrdersApplication {
    public static void main(String[] arguments) {
        SpringApplication.run(OrdersApplication.class, arguments);
    }

    @RestController
    static class Orders {
        private final Environment environment;

        Orders(Environment environment) {
            this.environment = environment;
        }

        @GetMapping("/status")
        String status() {
            return environment.getProperty("status", "two orders are open"); // follows config/orders/status
        }

        @Scheduled(fixedDelay = 5000)
        @PharosLeaderOnly // one instance runs it, and another takes over
        void sendReminders() {
            LoggerFactory.getLogger(Orders.class).info("sending reminders");
        }
    }
}
