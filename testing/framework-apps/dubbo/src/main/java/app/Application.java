package app;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;

/**
 * Provides {@link Stock}, or consumes it if the property http.port is set. A consumer returns the port of a provider at
 * /call, and the ports of all providers that it knows at /instances.
 */
public class Application {
    public interface Stock {
        String port();
    }

    public static void main(String[] args) throws IOException {
        Integer httpPort = Integer.getInteger("http.port");
        if (httpPort == null) {
            provide();
        } else {
            consume(httpPort);
        }
    }

    private static void provide() {
        ServiceConfig<Stock> service = new ServiceConfig<>();
        service.setInterface(Stock.class);
        service.setRef(() -> System.getProperty("dubbo.protocol.port"));
        DubboBootstrap.getInstance().service(service).start().await();
    }

    private static void consume(int httpPort) throws IOException {
        ReferenceConfig<Stock> reference = new ReferenceConfig<>();
        reference.setInterface(Stock.class);
        DubboBootstrap.getInstance().reference(reference).start();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", httpPort), 0);
        serve(server, "/call", reference.get()::port);
        ClusterInvoker<?> cluster = (ClusterInvoker<?>) reference.getInvoker();
        serve(
                server,
                "/instances",
                () -> cluster.getDirectory().getAllInvokers().stream()
                        .map(provider -> provider.getUrl().getPort())
                        .toList()
                        .toString());
        server.start();
    }

    private static void serve(HttpServer server, String path, Supplier<String> body) {
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body.get().getBytes(StandardCharsets.UTF_8));
            }
        });
    }
}
