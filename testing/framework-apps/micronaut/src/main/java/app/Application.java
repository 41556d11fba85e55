package app;

import io.micronaut.context.annotation.Value;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.client.annotation.Client;
import io.micronaut.runtime.Micronaut;
import jakarta.inject.Inject;
import java.util.concurrent.CompletableFuture;

/** Returns its own port at /port, and the port of an instance of "stock" at /call. */
@Controller
public class Application {
    @Client(id = "stock")
    interface Stock {
        @Get("/port")
        CompletableFuture<String> port();
    }

    @Inject
    Stock stock;

    @Value("${micronaut.server.port}")
    String port;

    public static void main(String[] args) {
        Micronaut.run(Application.class, args);
    }

    @Get("/port")
    String port() {
        return port;
    }

    @Get("/call")
    CompletableFuture<String> call() {
        return stock.port();
    }
}
