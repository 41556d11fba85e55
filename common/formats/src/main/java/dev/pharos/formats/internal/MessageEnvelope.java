package dev.pharos.formats.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import dev.pharos.wire.value.Bytes;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The stored form of a queue item or topic message. A value without headers is stored as it is. Otherwise, one line
 * with a marker and the URL-encoded headers precedes it.
 */
public record MessageEnvelope(Map<String, String> headers, Bytes value) {
    private static final Bytes MARKER = Bytes.fromUtf8("\0pharos?");

    public Bytes encode() {
        if (headers.isEmpty() && !value.startsWith(MARKER)) {
            return value;
        }
        String line = headers.entrySet().stream()
                .map(header ->
                        URLEncoder.encode(header.getKey(), UTF_8) + "=" + URLEncoder.encode(header.getValue(), UTF_8))
                .collect(Collectors.joining("&", "", "\n"));
        return MARKER.concat(Bytes.fromUtf8(line)).concat(value);
    }

    /** Anything that is not a valid envelope is a plain value, because any client may have written it. */
    public static MessageEnvelope decode(Bytes stored) {
        int end = stored.startsWith(MARKER) ? MARKER.length() : stored.length();
        while (end < stored.length() && stored.byteAt(end) != '\n') {
            end++;
        }
        if (end == stored.length()) {
            return new MessageEnvelope(Map.of(), stored);
        }
        try {
            Map<String, String> headers = new HashMap<>();
            Splitter.on('&')
                    .omitEmptyStrings()
                    .withKeyValueSeparator('=')
                    .split(stored.slice(MARKER.length(), end).toUtf8())
                    .forEach((name, text) ->
                            headers.put(URLDecoder.decode(name, UTF_8), URLDecoder.decode(text, UTF_8)));
            return new MessageEnvelope(headers, stored.slice(end + 1));
        } catch (IllegalArgumentException malformed) {
            return new MessageEnvelope(Map.of(), stored);
        }
    }
}
