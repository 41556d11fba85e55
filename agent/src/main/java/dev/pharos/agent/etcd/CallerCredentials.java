package dev.pharos.agent.etcd;

import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The credentials in the headers of a call. The agent can't tell which user they stand for, but callers with equal
 * credentials have equal permissions. Callers without credentials are equal, too.
 *
 * @param credentials the values of each header, in their order
 */
record CallerCredentials(Map<String, List<String>> credentials) {
    static final CallerCredentials ANONYMOUS = new CallerCredentials(Map.of());

    private static final int STRING_BYTES = 64;
    private static final List<Metadata.Key<String>> HEADERS = List.of(header("token"), header("authorization"));

    static Metadata.Key<String> header(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    static CallerCredentials of(Metadata headers) {
        Map<String, List<String>> credentials = new TreeMap<>();
        for (Metadata.Key<String> header : HEADERS) {
            Iterable<String> values = headers.getAll(header);
            if (values != null) {
                values.forEach(credentials.computeIfAbsent(header.name(), name -> new ArrayList<>())::add);
            }
        }
        return credentials.isEmpty() ? ANONYMOUS : new CallerCredentials(credentials);
    }

    /** Estimates the heap size of the values, whose number and length the caller chooses. */
    int heapBytes() {
        return credentials.values().stream()
                .flatMap(List::stream)
                .mapToInt(value -> STRING_BYTES + value.length())
                .sum();
    }

    Metadata toHeaders() {
        Metadata headers = new Metadata();
        credentials.forEach((name, values) -> values.forEach(value -> headers.put(header(name), value)));
        return headers;
    }

    /** Leaves out the credentials, which are secret. */
    @Override
    public String toString() {
        return credentials.isEmpty() ? "a caller without a token" : "a caller with a token";
    }
}
