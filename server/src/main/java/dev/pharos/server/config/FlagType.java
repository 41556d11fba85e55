package dev.pharos.server.config;

import dev.pharos.kvstore.cluster.ServerUrl;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The syntax of a flag's value, and the Go type that appears in errors about a configuration file. */
enum FlagType {
    TEXT("string"),
    BOOL("bool"),
    INT("int"),
    INT64("int64"),
    UINT("uint"),
    UINT32("uint32"),
    UINT64("uint64"),
    DURATION("time.Duration"),
    /** URLs separated by commas; a single string in a file. */
    URLS("string"),
    /** Origins of web pages separated by commas, or {@code *}. */
    ORIGINS("string"),
    /** Names separated by commas; a single string in a file. */
    NAMES("string"),
    /** Names separated by commas; a list in a file. */
    LIST("[]string"),
    CLUSTER_STATE("string"),
    FALLBACK("string"),
    GATES("string"),
    /** An obsolete flag without an argument and without effect. */
    IGNORED("string");

    private static final BigInteger MAX_LONG = BigInteger.valueOf(Long.MAX_VALUE);
    private static final BigInteger MIN_LONG = BigInteger.valueOf(Long.MIN_VALUE);
    private static final BigInteger MAX_UINT64 = BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);
    private static final BigInteger MAX_UINT32 = BigInteger.ONE.shiftLeft(32).subtract(BigInteger.ONE);

    private final String fileType;

    FlagType(String fileType) {
        this.fileType = fileType;
    }

    String fileType() {
        return fileType;
    }

    /** Whether the flag needs no value; a value must then be attached with an equals sign. */
    boolean isBoolean() {
        return this == BOOL || this == IGNORED;
    }

    /**
     * Checks the syntax of a value.
     *
     * @throws InvalidOptionException if the value doesn't match this type
     */
    void check(String value) {
        switch (this) {
            case BOOL -> GoText.parseBoolean(value);
            case INT, INT64, UINT, UINT32, UINT64 -> parseInteger(value);
            case DURATION -> checkDuration(value);
            case URLS -> {
                if (!value.isEmpty()) {
                    parseUrls(value);
                }
            }
            case ORIGINS -> parseOrigins(value);
            case CLUSTER_STATE -> checkOneOf(value, "new", "existing");
            case FALLBACK -> checkOneOf(value, "exit", "proxy");
            case GATES -> FeatureGates.parse(value);
            case TEXT, NAMES, LIST, IGNORED -> {
                // Any string is valid.
            }
        }
    }

    /** Returns origins as browsers write them: in lower case, and without a default port. */
    static List<String> parseOrigins(String value) {
        List<String> origins = new ArrayList<>();
        for (String each : value.isEmpty() ? new String[0] : value.split(",", -1)) {
            String origin = each.strip().toLowerCase(Locale.ROOT);
            if (!origin.matches("\\*|[a-z][a-z0-9+.-]*://[^/?#@*\\s]+")) {
                // If etcd rejects the value too, use etcd's error message.
                parseUrls(each);
                throw new InvalidOptionException(
                        "\"" + each + "\" is not a valid origin; use the form https://example.org, without a path");
            }
            origins.add(origin.replaceFirst("^(http://.*):80$|^(https://.*):443$", "$1$2"));
        }
        return origins;
    }

    static List<ServerUrl> parseUrls(String value) {
        try {
            return ServerUrl.parseList(value);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidOptionException(String.valueOf(malformed.getMessage()));
        }
    }

    /** Parses an integer. Unsigned numbers beyond the range of a long become {@link Long#MAX_VALUE}. */
    long parseInteger(String value) {
        BigInteger number = switch (this) {
            case UINT32 -> GoText.parseInteger(value, BigInteger.ZERO, MAX_UINT32);
            case UINT, UINT64 -> GoText.parseInteger(value, BigInteger.ZERO, MAX_UINT64);
            default -> GoText.parseInteger(value, MIN_LONG, MAX_LONG);
        };
        return number.min(MAX_LONG).longValueExact();
    }

    private static void checkDuration(String value) {
        try {
            DurationOption.parse(value);
        } catch (InvalidOptionException e) {
            // Go's flag parser gives no details either.
            throw new InvalidOptionException("parse error");
        }
    }

    private static void checkOneOf(String value, String first, String second) {
        if (!value.equals(first) && !value.equals(second)) {
            throw new InvalidOptionException("invalid value");
        }
    }
}
