package app;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

/** Returns its own port at /port, and the port of an instance of "stock" at /call. */
@Path("/")
public class Application {
    @RegisterRestClient(baseUri = "stork://stock")
    public interface Stock {
        @GET
        @Path("port")
        String port();
    }

    @RestClient
    Stock stock;

    @ConfigProperty(name = "quarkus.http.port")
    String port;

    @GET
    @Path("port")
    public String port() {
        return port;
    }

    @GET
    @Path("call")
    public String call() {
        return stock.port();
    }
}
