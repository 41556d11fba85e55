package dev.pharos.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.tls.PemFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of a credentials file: lines of the form {@code name=value}, optionally followed by CA certificates in
 * PEM format. The file is therefore also a valid CA file.
 *
 * @param values by the name of the field. The paths {@code cacert}, {@code cert} and {@code key} are absolute
 */
public record CredentialsFile(Map<String, String> values) {
    public static final String VARIABLE = "PHAROS_CREDENTIALS";

    private static final String PEM = "-----BEGIN ";
    private static final List<String> PATHS = List.of("cacert", "cert", "key");
    private static final List<String> FIELDS =
            List.of("application", "cluster", "endpoints", "members", "user", "password", "cacert", "cert", "key");

    /**
     * Reads a file.
     *
     * @throws IllegalArgumentException if the file is missing or malformed. The message never quotes a password
     */
    public static CredentialsFile read(Path file) {
        try {
            return parse(file.toAbsolutePath(), new String(PemFiles.read(file), UTF_8));
        } catch (IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    "cannot use the credentials file " + file + ": " + unusable.getMessage() + "; set " + VARIABLE
                            + " to a file from \"pharos apps add NAME --out FILE\"",
                    unusable);
        }
    }

    private static CredentialsFile parse(Path file, String text) {
        Map<String, String> values = new HashMap<>();
        List<String> lines = text.lines()
                .map(String::strip)
                .takeWhile(line -> !line.startsWith(PEM))
                .toList();
        for (int index = 0; index < lines.size(); index++) {
            String[] parts = lines.get(index).split("\\s*=\\s*", 2);
            if (parts.length == 2 && FIELDS.contains(parts[0]) && !parts[1].isEmpty()) {
                values.put(
                        parts[0],
                        PATHS.contains(parts[0]) ? file.resolveSibling(parts[1]).toString() : parts[1]);
            } else if (!lines.get(index).isEmpty() && !parts[0].startsWith("#")) {
                throw new IllegalArgumentException(
                        "line " + (index + 1) + " is not NAME=VALUE with one of the names " + FIELDS);
            }
        }
        if (text.contains(PEM)) {
            values.putIfAbsent("cacert", file.toString());
        }
        if (!values.containsKey("endpoints") || values.containsKey("user") != values.containsKey("password")) {
            throw new IllegalArgumentException("it must contain endpoints, and a user must have a password");
        }
        CredentialsFile content = new CredentialsFile(Map.copyOf(values));
        List<Endpoint> unused = content.endpoints();
        return content;
    }

    public Optional<String> value(String field) {
        return Optional.ofNullable(values.get(field));
    }

    public List<Endpoint> endpoints() {
        return Stream.of(value("endpoints").orElseThrow().split(",", -1))
                .map(String::strip)
                .map(Endpoint::parse)
                .toList();
    }

    /** Returns the text of the file, without the certificates. */
    public String encode() {
        return "# Credentials for Pharos. Keep this file secret, and set " + VARIABLE + " to its path.\n"
                + FIELDS.stream()
                        .filter(values::containsKey)
                        .map(field -> field + "=" + values.get(field) + "\n")
                        .collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return "CredentialsFile" + values.keySet();
    }
}
