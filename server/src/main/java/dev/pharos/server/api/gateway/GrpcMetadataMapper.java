package dev.pharos.server.api.gateway;

import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHead;
import dev.pharos.server.security.Authenticator;
import io.grpc.Metadata;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts the headers of an HTTP request to gRPC metadata. */
final class GrpcMetadataMapper {
    private static final String METADATA_PREFIX = "grpc-metadata-";
    private static final Pattern NAME = Pattern.compile("(?!grpc-)[0-9a-z_.-]+(?<!-bin)");
    private static final Pattern VALUE = Pattern.compile("[ -~]*");
    private static final String BEARER = "Bearer";

    private GrpcMetadataMapper() {}

    static Metadata of(HttpServerExchange exchange) {
        RequestHead head = exchange.head();
        Metadata headers = new Metadata();
        for (Map.Entry<String, String> authorization :
                head.headersAfter(METADATA_PREFIX).entrySet()) {
            put(headers, authorization.getKey(), authorization.getValue());
        }
        token(head).ifPresent(token -> put(headers, "authorization", token));
        // Marks the call as coming from the gateway, where client certificates don't count.
        put(headers, "grpcgateway-accept", head.header("Accept").orElse("*/*"));
        put(headers, Authenticator.CLIENT_ADDRESS.name(), Authenticator.addressText(exchange.remoteAddress()));
        return headers;
    }

    /** Reads the token. Browsers can't set headers for a WebSocket, except for its sub-protocols. */
    private static Optional<String> token(RequestHead head) {
        Optional<String> authorization = head.header("Authorization");
        return authorization.isPresent()
                ? authorization
                : subprotocols(head)
                        .filter(protocols -> protocols.startsWith(BEARER + ","))
                        .map(protocols -> BEARER + " "
                                + protocols.substring(BEARER.length() + 1).strip());
    }

    private static Optional<String> subprotocols(RequestHead head) {
        return head.header("Sec-WebSocket-Protocol");
    }

    private static void put(Metadata headers, String name, String value) {
        if (NAME.matcher(name).matches() && VALUE.matcher(value).matches()) {
            Metadata.Key<String> key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
            headers.discardAll(key);
            headers.put(key, value);
        }
    }
}
