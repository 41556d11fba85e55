package dev.pharos.server.network.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An HTTP response with a complete body. The receiver owns a reference-counted body; sending the response releases it.
 *
 * @param body the body; an empty buffer if there is none
 */
public record CompleteHttpResponse(int status, Map<String, String> headers, ByteBuf body) {
    public static final String TEXT = "text/plain; charset=utf-8";
    public static final String JSON = "application/json";

    public static CompleteHttpResponse of(int status, String contentType, String body) {
        return of(status, contentType, Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8)));
    }

    public static CompleteHttpResponse of(int status, String contentType, ByteBuf body) {
        return new CompleteHttpResponse(status, Map.of("Content-Type", contentType), body);
    }

    public static CompleteHttpResponse json(int status, String body) {
        return of(status, JSON, body);
    }

    /**
     * Creates an error response in Go's format: plain text with a line end, and a header that forbids content sniffing.
     */
    public static CompleteHttpResponse error(int status, String text) {
        return of(status, TEXT, text + "\n").with("X-Content-Type-Options", "nosniff");
    }

    public static CompleteHttpResponse notFound() {
        return error(404, "404 page not found");
    }

    public static CompleteHttpResponse methodNotAllowed(String allowed) {
        return error(405, "Method Not Allowed").with("Allow", allowed);
    }

    public static CompleteHttpResponse empty(int status) {
        return new CompleteHttpResponse(status, Map.of(), Unpooled.EMPTY_BUFFER);
    }

    public CompleteHttpResponse with(String header, String value) {
        Map<String, String> allHeaders = new LinkedHashMap<>(headers);
        allHeaders.put(header, value);
        return new CompleteHttpResponse(status, allHeaders, body);
    }
}
