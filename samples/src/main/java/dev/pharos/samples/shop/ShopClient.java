package dev.pharos.samples.shop;

import dev.pharos.discovery.catalog.ServiceLocator;
import dev.pharos.discovery.http.DiscoveryHttpClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Calls {@code shop} in a loop, and counts the calls, the failures, and the instances that responded. Thread-safe. */
public final class ShopClient implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final int OK = 200;
    private static final Pattern INSTANCE = Pattern.compile("\\w+-\\d+");

    private final HttpClient http;
    private final HttpRequest request;
    private final Thread thread = new Thread(this::callInLoop, "shop-client");
    private final Map<String, Integer> responsesByInstance = new HashMap<>();
    /** When the rates were last read, on the monotonic clock. */
    private long ratesReadAt = System.nanoTime();

    private long calls;
    private long failures;
    private String lastFailure = "";
    private boolean closed;

    private ShopClient(HttpClient http, URI shop) {
        this.http = http;
        this.request = HttpRequest.newBuilder(shop.resolve("/anchor"))
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    /** A client that finds the shop by its name in the registry. */
    public static ShopClient discovering(ServiceLocator locator) {
        HttpClient http = DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), locator);
        return new ShopClient(http, URI.create("http://shop"));
    }

    /** A client that calls a fixed address, without the registry. */
    public static ShopClient at(URI shop) {
        return new ShopClient(HttpClient.newHttpClient(), shop);
    }

    /** Whether a call succeeds now. It isn't counted. */
    public boolean isReachable() throws InterruptedException {
        try {
            return http.send(request, BodyHandlers.discarding()).statusCode() == OK;
        } catch (IOException failure) {
            return false;
        }
    }

    /** Starts to call. */
    public void start() {
        thread.start();
    }

    private void callInLoop() {
        try {
            while (true) {
                call();
                Thread.sleep(PAUSE.toMillis());
            }
        } catch (InterruptedException closed) {
            // The client was closed.
        }
    }

    private void call() throws InterruptedException {
        try {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            count(response.statusCode() == OK, response.body());
        } catch (IOException failure) {
            count(false, failure.toString());
        }
    }

    private synchronized void count(boolean isSuccessful, String response) {
        if (closed) {
            return;
        }
        calls++;
        if (isSuccessful) {
            INSTANCE.matcher(response)
                    .results()
                    .forEach(name -> responsesByInstance.merge(name.group(), 1, Integer::sum));
        } else {
            failures++;
            lastFailure = response;
        }
    }

    /** Responses per second of each instance since the last call of this method. */
    public synchronized Map<String, Long> takeRates() {
        double seconds = (System.nanoTime() - ratesReadAt) / 1e9;
        Map<String, Long> rates = new HashMap<>();
        responsesByInstance.forEach((name, count) -> rates.put(name, Math.round(count / seconds)));
        responsesByInstance.clear();
        ratesReadAt = System.nanoTime();
        return rates;
    }

    public synchronized long failures() {
        return failures;
    }

    /** A summary in one line. */
    @Override
    public synchronized String toString() {
        String summary = calls + " calls, " + failures + " failed";
        return failures == 0 ? summary : summary + ", last failure: " + lastFailure;
    }

    /** Stops calling. The counters stay. */
    @Override
    public synchronized void close() {
        closed = true;
        thread.interrupt();
    }
}
