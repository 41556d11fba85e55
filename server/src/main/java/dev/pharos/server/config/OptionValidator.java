package dev.pharos.server.config;

import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.config.FeatureGates.FeatureGate;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.GoStrings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Validates option values beyond their syntax, in etcd's order and with etcd's error messages. Every method throws
 * {@link InvalidOptionException}.
 */
record OptionValidator(OptionValues values) {
    private static final long MAX_ELECTION_MILLIS = 50_000;
    private static final Pattern IPV4 = Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)(?:\\.(?!$)|$)){4}");

    /** Where the values come from. A file may omit options that a command line must have. */
    enum Source {
        COMMAND_LINE,
        FILE
    }

    void check(Source source) {
        rejectIf(
                values.text("discovery-fallback").equals("proxy"),
                "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");
        for (String flag : List.of("initial-cluster", "discovery", "discovery-endpoints")) {
            String text = values.text(flag);
            String urls = flag.equals("initial-cluster") ? text.replaceAll("(^|,)[^,=]*=", "$1") : text;
            rejectIf(
                    !Passwords.hideInUrls(urls).equals(urls),
                    "--" + flag + " contains a URL with a password; remove the password and use --discovery-user");
        }
        LogFlags.read(values);
        checkAddresses();
        checkBootstrap();
        checkTiming();
        rejectIf(
                source == Source.COMMAND_LINE
                        && values.isSet("listen-client-urls")
                        && !values.isSet("advertise-client-urls"),
                "--advertise-client-urls is required when --listen-client-urls is set explicitly");
        checkCompaction();
        checkGates();
        checkTls();
        checkClientTls();
        checkPeerTls();
    }

    private void checkAddresses() {
        for (String flag :
                List.of("listen-peer-urls", "listen-client-urls", "listen-client-http-urls", "listen-metrics-urls")) {
            values.urls(flag).forEach(OptionValidator::checkBind);
        }
        for (ServerUrl url : values.urls("initial-advertise-peer-urls")) {
            checkHost(url, "initial-advertise-peer-urls", "\"host:port\"");
        }
        for (ServerUrl url : values.urls("advertise-client-urls")) {
            checkHost(
                    url,
                    "advertise-client-urls",
                    "in the format \"host:port\", \"unix:/path/to/socket\" or \"unixs:/path/to/socket\"");
        }
    }

    private static void checkBind(ServerUrl url) {
        if (!url.isUnix()) {
            boolean isBindable = url.host().equals("localhost") || isIpAddress(url.host());
            rejectIf(!isBindable, "expected IP in URL for binding (" + url + ")");
            checkPort(url);
        }
    }

    private void checkHost(ServerUrl url, String flag, String form) {
        if (!url.isUnix() && url.host().isEmpty()) {
            List<String> all =
                    values.urls(flag).stream().map(ServerUrl::toString).toList();
            throw new InvalidOptionException("--" + flag + " " + GoStrings.quote(String.join(",", all)) + " must be "
                    + form + " (unexpected empty host (" + url + "))");
        }
        checkPort(url);
    }

    private static void checkPort(ServerUrl url) {
        try {
            url.port();
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionException(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isIpAddress(String host) {
        if (host.indexOf(':') < 0) {
            return IPV4.matcher(host).matches();
        }
        try {
            // A host in brackets is parsed as an IPv6 literal, so there is no DNS lookup.
            return host.indexOf('%') < 0 && InetAddress.getByName("[" + host + "]") != null;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private void checkBootstrap() {
        String state = values.text("initial-cluster-state");
        rejectIf(
                !state.equals("new") && !state.equals("existing"), "unexpected clusterState " + GoStrings.quote(state));
        boolean hasEndpoints = values.hasText("discovery-endpoints");
        boolean hasToken = values.hasText("discovery-token");
        long bootstrapMethods = Stream.of("initial-cluster", "discovery-endpoints", "discovery-srv", "discovery")
                .filter(flag -> values.isSet(flag) && values.hasText(flag))
                .count();
        rejectIf(
                bootstrapMethods > 1,
                "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
                        + " \"discovery-endpoints\" or \"discovery-srv\"");
        rejectIf(
                hasToken && values.isTrue("auto-join"),
                "--auto-join cannot be used with --discovery-token; use --initial-cluster or --discovery-srv");
        rejectIf(
                values.hasText("bootstrap-file") && hasToken,
                "--bootstrap-file cannot be used with --discovery-token; list the members in --initial-cluster");
        // Without pre-votes, a founder would leave its first term before the other founders have confirmed it.
        rejectIf(
                values.hasText("bootstrap-file") && !values.isTrue("pre-vote"), "--bootstrap-file requires --pre-vote");
        rejectIf(hasEndpoints != hasToken, "both --discovery-token and --discovery-endpoints must be set");
    }

    private void checkTiming() {
        long heartbeat = values.longValue("heartbeat-interval");
        long election = values.longValue("election-timeout");
        rejectIf(heartbeat == 0, "--heartbeat-interval must be >0 (set to 0ms)");
        rejectIf(election == 0, "--election-timeout must be >0 (set to 0ms)");
        rejectIf(
                heartbeat > election / 5,
                "--election-timeout[" + election + "ms] should be at least as 5 times as --heartbeat-interval["
                        + heartbeat + "ms]");
        rejectIf(
                election > MAX_ELECTION_MILLIS,
                "--election-timeout[" + election + "ms] is too long, and should be set less than " + MAX_ELECTION_MILLIS
                        + "ms");
    }

    private void checkCompaction() {
        String mode = values.text("auto-compaction-mode");
        rejectIf(mode.isEmpty(), "undefined auto-compaction-mode");
        rejectIf(
                !mode.equals("periodic") && !mode.equals("revision"),
                "unknown auto-compaction-mode " + GoStrings.quote(mode));
        rejectIf(
                values.duration("auto-compaction-min-retention").toSeconds() < 1,
                "--auto-compaction-min-retention must be at least 1s; to disable automatic compaction,"
                        + " use --auto-maintenance=false");
    }

    private void checkGates() {
        FeatureGates gates = FeatureGates.parse(values.text("feature-gates"));
        rejectIf(
                gates.isEnabled(FeatureGate.LEASE_CHECKPOINT_PERSIST) && !gates.isEnabled(FeatureGate.LEASE_CHECKPOINT),
                "enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint");
        Duration check = values.duration("compact-hash-check-time");
        rejectIf(
                check.isZero() || check.isNegative(),
                "--compact-hash-check-time must be >0 (set to " + GoDuration.format(check) + ")");
    }

    private void checkTls() {
        String min = values.text("tls-min-version");
        String max = values.text("tls-max-version");
        checkTlsVersion(min);
        checkTlsVersion(max);
        rejectIf(
                !max.isEmpty() && min.compareTo(max) > 0,
                "min version (" + min + ") is greater than max version (" + max + ")");
        rejectIf(
                min.equals("TLS1.3") && !values.names("cipher-suites").isEmpty(),
                "cipher suites cannot be configured when only TLS1.3 is enabled");
        boolean hasCertificate =
                values.isTrue("auto-tls") || (values.hasText("cert-file") && values.hasText("key-file"));
        rejectIf(
                !hasCertificate && isAnySecure("listen-client-urls", "listen-client-http-urls"),
                "TLS key/cert (--cert-file, --key-file) must be provided for client url URL with HTTPS scheme");
        rejectIf(
                !hasCertificate && isAnySecure("listen-metrics-urls"),
                "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
    }

    private void checkClientTls() {
        rejectIf(
                (values.isTrue("auto-tls") || values.isTrue("peer-auto-tls"))
                        && values.intValue("self-signed-cert-validity") == 0,
                "--self-signed-cert-validity must be at least 1 (year)");
        if (isAnySecure("listen-client-urls", "listen-client-http-urls", "listen-metrics-urls")) {
            requireCaFile("trusted-ca-file", "client-cert-auth", "client-crl-file", "client-cert-allowed-hostname");
        }
    }

    private void checkPeerTls() {
        if (!isAnySecure("listen-peer-urls")) {
            return;
        }
        boolean hasCertificate = values.hasText("peer-cert-file") && values.hasText("peer-key-file");
        rejectIf(
                !hasCertificate && !values.isTrue("peer-auto-tls"),
                "an https peer URL requires --peer-cert-file and --peer-key-file, or --peer-auto-tls");
        rejectIf(
                !hasCertificate && values.hasText("peer-trusted-ca-file"),
                "--peer-auto-tls generates self-signed certificates, which no CA can verify;"
                        + " set --peer-cert-file and --peer-key-file, or remove --peer-trusted-ca-file");
        rejectIf(
                !values.names("peer-cert-allowed-cn").isEmpty()
                        && !values.names("peer-cert-allowed-hostname").isEmpty(),
                "--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive");
        requireCaFile(
                "peer-trusted-ca-file",
                "peer-client-cert-auth",
                "peer-crl-file",
                "peer-cert-allowed-cn",
                "peer-cert-allowed-hostname");
    }

    /** Without a CA file, etcd accepts the certificates of all public CAs, or silently checks nothing. */
    private void requireCaFile(String caFlag, String authFlag, String... restrictions) {
        if (!values.hasText(caFlag)) {
            String advice = " requires --" + caFlag + ", which specifies the CA for verifying certificates";
            rejectIf(values.isTrue(authFlag), "--" + authFlag + advice);
            for (String flag : restrictions) {
                rejectIf(values.hasText(flag), "--" + flag + advice);
            }
        }
    }

    private static void checkTlsVersion(String version) {
        rejectIf(
                !List.of("", "TLS1.2", "TLS1.3").contains(version),
                "unexpected TLS version " + GoStrings.quote(version) + " (must be one of TLS1.2, TLS1.3)");
    }

    private boolean isAnySecure(String... flags) {
        return Stream.of(flags).flatMap(flag -> values.urls(flag).stream()).anyMatch(ServerUrl::isSecure);
    }

    private static void rejectIf(boolean condition, String text) {
        if (condition) {
            throw new InvalidOptionException(text);
        }
    }
}
