package shop;

import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;

/** Calls the service orders all the time and counts the failures. Restart its instances, and watch the log. */
@Component
class CallCounter {
    private static final Logger LOG = LoggerFactory.getLogger(CallCounter.class);

    private final RestClient http;
    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    CallCounter(RestClient.Builder http) {
        this.http = http.build();
    }

    @Scheduled(fixedDelay = 20)
    void call() {
        calls.incrementAndGet();
        try {
            http.get().uri("http://orders/status").retrieve().toBodilessEntity();
        } catch (RuntimeException failure) {
            failed.incrementAndGet();
            LOG.warn("a call failed: {}", failure.getMessage());
        }
    }

    @Scheduled(fixedRate = 1000)
    void report() {
        LOG.info("calls: {}, failed: {}", calls, failed);
    }
}
