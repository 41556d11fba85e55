package dev.pharos.spring.internal.discovery;

import feign.Capability;
import feign.Client;
import feign.Response;
import java.net.URI;
import java.net.URISyntaxException;

/** Adds {@link Failover} to Feign clients. The class is public because Feign calls it by reflection. */
public final class FeignFailover implements Capability {
    @Override
    public Client enrich(Client client) {
        return (request, options) -> {
            URI url;
            try {
                url = new URI(request.url());
            } catch (URISyntaxException unbalanced) {
                // Only a client with a fixed address accepts such a URL.
                return client.execute(request, options);
            }
            return Failover.blocking(
                    Failover.newCall(request.httpMethod().name(), url, true),
                    () -> client.execute(request, options),
                    Response::status,
                    Response::close);
        };
    }
}
