package dev.pharos.spring.internal.connection;

import dev.pharos.client.Credentials;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.internal.CacheDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.StringUtils;

/**
 * How the application connects to Pharos.
 *
 * @param enabled Whether to enable the Pharos integration.
 * @param application Name of the application that owns the locks and elections. Defaults to spring.application.name.
 * @param credentials Path of the credentials file, usually from PHAROS_CREDENTIALS. Other properties override its
 *     fields.
 * @param endpoints Client URLs of the members, or of an agent. Defaults to those in the credentials file, or else to
 *     http://localhost:2379.
 * @param cacheDir Directory that caches services and configuration, so that the application can start during an outage.
 *     Defaults to ~/.pharos/cache. An empty value disables the caches.
 * @param namespace Prefix that is added to all keys, to separate environments that share a cluster.
 * @param site Name of the site that the application runs in, if there are several.
 * @param callTimeout Timeout of one call, including failover to other members.
 * @param sessionTtl How long a crashed application keeps its locks and leaderships, in whole seconds.
 * @param connectInTests Whether a Spring Boot test connects to the configured cluster. By default, it stays offline.
 */
@ConfigurationProperties("pharos")
public record PharosProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String application,
        @Nullable String credentials,
        @DefaultValue List<String> endpoints,
        @Nullable String cacheDir,
        @Nullable String namespace,
        @Nullable String site,
        @DefaultValue("5s") Duration callTimeout,
        @DefaultValue("10s") Duration sessionTtl,
        @DefaultValue("false") boolean connectInTests,
        @DefaultValue Tls tls,
        @DefaultValue Auth auth,
        @DefaultValue Embedded embedded) {

    /** An embedded server starts with the application, so there is nothing to cache for. */
    public Optional<Path> cacheDirectory() {
        if (embedded.enabled()) {
            return Optional.empty();
        }
        return cacheDir == null ? CacheDirectory.byDefault() : Tls.path(cacheDir);
    }

    /** Returns the name of the application, unless only the credentials file knows it. */
    public Optional<String> applicationName(Binder binder) {
        return Stream.of(
                        application,
                        binder.bind("spring.application.name", String.class).orElse(""))
                .filter(StringUtils::hasText)
                .findFirst();
    }

    /**
     * The files for https endpoints, in PEM format.
     *
     * @param caCert Path of the CA certificates that sign the members' certificates. Defaults to the JVM's trust store.
     * @param cert Path of the application's certificate.
     * @param key Path of the private key of the application's certificate.
     */
    public record Tls(
            @Nullable String caCert,
            @Nullable String cert,
            @Nullable String key) {
        Optional<TlsOptions> toOptions() {
            TlsOptions options = new TlsOptions(
                    path(caCert), path(cert), path(key), TlsOptions.Verification.CHECKED, Optional.empty());
            return Optional.of(options).filter(files -> !files.equals(TlsOptions.defaults()));
        }

        private static Optional<Path> path(@Nullable String name) {
            return Optional.ofNullable(name).filter(StringUtils::hasText).map(Path::of);
        }
    }

    /**
     * The credentials for a cluster that has authentication enabled.
     *
     * @param username Name of the user.
     * @param password Password of the user.
     * @param passwordFile Path of a file with the password, which is read again at each login.
     * @param tokenFile Path of a file with an auth token, which is used instead of a username and password.
     */
    public record Auth(
            @Nullable String username,
            @Nullable String password,
            @Nullable String passwordFile,
            @Nullable String tokenFile) {
        Optional<Credentials> toCredentials() {
            if (StringUtils.hasText(tokenFile)) {
                return Optional.of(new Credentials.TokenFile(Path.of(tokenFile)));
            }
            if (!StringUtils.hasText(username)) {
                return Optional.empty();
            }
            if (StringUtils.hasText(passwordFile)) {
                return Optional.of(new Credentials.PasswordFile(username, Path.of(passwordFile)));
            }
            if (password == null) {
                throw new IllegalArgumentException("the user " + username + " has no password; set pharos.auth.password"
                        + " or pharos.auth.password-file");
            }
            return Optional.of(new Credentials.UserPassword(username, password));
        }

        @Override
        public String toString() {
            return "Auth[username=" + username + "]";
        }
    }

    /**
     * A server inside the application, for development and tests.
     *
     * @param enabled Whether to start an embedded server. If true, the endpoints, TLS files and credentials are
     *     ignored.
     * @param port Port of the server on the loopback interface, or 0 for any free port.
     * @param dataDir Directory that stores the data between runs. By default, the data is deleted at shutdown.
     */
    public record Embedded(
            @DefaultValue("false") boolean enabled,
            @DefaultValue("2379") int port,
            @Nullable String dataDir) {}
}
