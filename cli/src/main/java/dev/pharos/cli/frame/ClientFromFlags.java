package dev.pharos.cli.frame;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.Credentials;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.TlsOptions.Verification;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/** Builds a client from the common flags, with the rules and messages of etcd's tool. */
record ClientFromFlags(ParsedArguments arguments, Supplier<String> passwordPrompt) {
    private static final List<String> TLS_FILE_FLAGS = List.of("cert", "key", "cacert");

    /** @throws ExitException if the flags are invalid or contradict each other */
    Client client(List<String> endpoints) {
        if (endpoints.isEmpty()) {
            throw new ExitException(ExitCode.BAD_CONNECTION, "etcdclient: no available endpoints");
        }
        ClientBuilder builder = Client.builder()
                .followMembers(false)
                .keepAlive(nonNegativeDuration("keepalive-time"), nonNegativeDuration("keepalive-timeout"));
        limit("max-request-bytes").ifPresent(builder::maxRequestBytes);
        limit("max-recv-bytes").ifPresent(builder::maxResponseBytes);
        Duration dialTimeout = nonNegativeDuration("dial-timeout");
        if (!dialTimeout.isZero()) {
            builder.connectTimeout(dialTimeout);
        }
        Optional<TlsOptions> tls = tls();
        try {
            Optional<Credentials> credentials = credentials();
            credentials.ifPresent(builder::credentials);
            builder.endpoints(endpoints);
            file("credentials").ifPresent(builder::credentialsFile);
            // etcdctl checks TLS files even if all endpoints are plaintext.
            boolean usesTls = !endpoints.stream().map(Endpoint::parse).allMatch(Endpoint::isPlaintext);
            // The builder rejects a password over http if TLS was requested.
            boolean exposesPassword =
                    credentials.isPresent() && endpoints.stream().anyMatch(url -> url.startsWith("http:"));
            tls.ifPresent(usesTls || exposesPassword ? builder::tls : TlsOptions::validate);
            return builder.build();
        } catch (IllegalArgumentException unusable) {
            throw ExitException.badArguments(String.valueOf(unusable.getMessage()));
        }
    }

    private Duration nonNegativeDuration(String flag) {
        Duration given = arguments.duration(flag);
        return given.isNegative() ? Duration.ZERO : given;
    }

    private OptionalInt limit(String flag) {
        long given = arguments.integer(flag);
        return given <= 0 ? OptionalInt.empty() : OptionalInt.of((int) Math.min(given, Integer.MAX_VALUE));
    }

    private Optional<TlsOptions> tls() {
        for (String flag : TLS_FILE_FLAGS) {
            if (arguments.isSet(flag) && arguments.string(flag).isEmpty()) {
                throw ExitException.badArguments("empty string is passed to --" + flag + " option");
            }
        }
        boolean skips = arguments.isTrue("insecure-skip-tls-verify");
        boolean named =
                TLS_FILE_FLAGS.stream().anyMatch(flag -> !arguments.string(flag).isEmpty());
        Optional<String> serverName = SrvEndpointDiscovery.serverName(arguments);
        if (!named && !skips && serverName.isEmpty() && arguments.isTrue("insecure-transport")) {
            return Optional.empty();
        }
        try {
            return Optional.of(new TlsOptions(
                    file("cacert"),
                    file("cert"),
                    file("key"),
                    skips ? Verification.SKIPPED : Verification.CHECKED,
                    serverName));
        } catch (IllegalArgumentException halfGiven) {
            throw ExitException.badArguments("KeyFile and CertFile must both be present[key: " + arguments.string("key")
                    + ", cert: " + arguments.string("cert") + "]");
        }
    }

    private Optional<Path> file(String flag) {
        return arguments.optionalString(flag).map(RawProcessArguments::path);
    }

    private Optional<Credentials> credentials() {
        if (!arguments.string("auth-jwt-token").isEmpty()) {
            return Optional.of(new Credentials.Token(arguments.string("auth-jwt-token")));
        }
        if (file("token-file").isPresent()) {
            return file("token-file").map(Credentials.TokenFile::new);
        }
        String user = arguments.string("user");
        if (user.isEmpty()) {
            return Optional.empty();
        }
        if (!arguments.string("password").isEmpty()) {
            return userPassword(user, arguments.string("password"));
        }
        int colon = user.indexOf(':');
        if (colon < 0 && file("password-file").isPresent()) {
            return file("password-file").map(file -> new Credentials.PasswordFile(ByteText.toUnicode(user), file));
        }
        return colon < 0
                ? userPassword(user, passwordPrompt.get())
                : userPassword(user.substring(0, colon), user.substring(colon + 1));
    }

    /** As in etcd's tool, an empty user or password means no authentication. */
    private static Optional<Credentials> userPassword(String user, String password) {
        return user.isEmpty() || password.isEmpty()
                ? Optional.empty()
                : Optional.of(new Credentials.UserPassword(ByteText.toUnicode(user), ByteText.toUnicode(password)));
    }
}
