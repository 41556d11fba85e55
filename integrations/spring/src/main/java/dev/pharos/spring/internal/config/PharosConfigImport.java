package dev.pharos.spring.internal.config;

import dev.pharos.client.Client;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.recipes.internal.config.ConfigFollower;
import dev.pharos.recipes.internal.config.ConfigScope;
import dev.pharos.recipes.internal.config.DiskCache;
import dev.pharos.spring.internal.connection.ClientFactory;
import dev.pharos.spring.internal.connection.PharosProperties;
import dev.pharos.spring.internal.connection.PharosStartupException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.bootstrap.BootstrapContext;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/**
 * One entry of {@code spring.config.import}. {@code pharos:} imports the shared configuration and that of the
 * application, {@code pharos:database} only the one with that name.
 */
final class PharosConfigImport extends ConfigDataResource {
    static final String SCHEME = "pharos:";

    /** A later scope overrides an earlier one. */
    private final List<ConfigScope> scopes;

    private final boolean optional;
    private final Duration timeout;

    private PharosConfigImport(List<ConfigScope> scopes, boolean optional, Duration timeout) {
        super(optional);
        this.scopes = scopes;
        this.optional = optional;
        this.timeout = timeout;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PharosConfigImport that && scopes.equals(that.scopes);
    }

    @Override
    public int hashCode() {
        return scopes.hashCode();
    }

    @Override
    public String toString() {
        return scopes.stream().map(ConfigScope::prefix).distinct().collect(Collectors.joining(", ", SCHEME, ""));
    }

    /** Finds the scopes of an import, once the profiles are known. */
    static final class Resolver implements ConfigDataLocationResolver<PharosConfigImport> {
        @Override
        public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
            return location.hasPrefix(SCHEME);
        }

        @Override
        public List<PharosConfigImport> resolve(
                ConfigDataLocationResolverContext context, ConfigDataLocation location) {
            return List.of();
        }

        @Override
        public List<PharosConfigImport> resolveProfileSpecific(
                ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
            Binder binder = context.getBinder();
            PharosProperties connection = binder.bindOrCreate("pharos", PharosProperties.class);
            ConfigProperties properties = binder.bindOrCreate("pharos.config", ConfigProperties.class);
            ConfigurableBootstrapContext bootstrap = context.getBootstrapContext();
            bootstrap.registerIfAbsent(ClientFactory.class, registry -> new ClientFactory());
            if (!connection.enabled()
                    || !properties.enabled()
                    || clientFactory(bootstrap).isOffline(connection)) {
                return List.of(new PharosConfigImport(List.of(), true, Duration.ZERO));
            }

            ConfigProperties.Start start = binder.bindOrCreate("pharos.config", ConfigProperties.Start.class);
            String root = copyPrefix(properties.home(), connection.site()) + properties.prefix();
            bootstrap.registerIfAbsent(ImportedConfig.class, registry -> {
                Client client = clientFactory(registry).create(connection, binder, ClientMetrics.NONE);
                String application = StringUtils.hasText(properties.name())
                        ? properties.name()
                        : client.application().orElseGet(properties::defaultContext);
                Optional<Path> copy = connection
                        .cacheDirectory()
                        .map(directory -> DiskCache.pathOf(
                                directory, client, application, List.of(root, profiles.getAccepted())));
                ImportedConfig config =
                        new ImportedConfig(client, new ConfigFollower(client, copy), properties, application);
                clientFactory(registry).onFailedStart(config::onFailedStart);
                return config;
            });
            ImportedConfig imported = Objects.requireNonNull(bootstrap.get(ImportedConfig.class));
            List<ConfigScope> scopes =
                    ConfigScope.all(root, names(location, properties, imported.application()), profiles.getAccepted());
            if (!location.isOptional()) {
                imported.announce(scopes);
            }
            return List.of(new PharosConfigImport(scopes, location.isOptional(), start.timeout()));
        }

        private static String copyPrefix(@Nullable String home, @Nullable String site) {
            if (!StringUtils.hasText(home) || home.equals(site)) {
                return "";
            }
            if (!StringUtils.hasText(site) || !SiteKeys.isName(home)) {
                throw new PharosStartupException(
                        "pharos.config.home is " + home + ", and pharos.site is "
                                + (site == null ? "not set." : site + "."),
                        "Set both properties to site names, such as eu-1. pharos.site is this application's site.",
                        null);
            }
            return new SiteKeys(home).copyPrefix();
        }

        private static ClientFactory clientFactory(BootstrapContext bootstrap) {
            return Objects.requireNonNull(bootstrap.get(ClientFactory.class));
        }

        private static List<String> names(
                ConfigDataLocation location, ConfigProperties properties, String application) {
            String name = location.getNonPrefixedValue(SCHEME);
            if (name.contains(":") || name.contains("/")) {
                throw new PharosStartupException(
                        "spring.config.import=" + location + " must not contain an address or a path.",
                        "Use pharos: or pharos:NAME. Set the address in pharos.endpoints, and the key prefix in"
                                + " pharos.config.prefix.",
                        null);
            }
            return name.isEmpty() ? List.of(properties.defaultContext(), application) : List.of(name);
        }
    }

    /** Reads the scopes, at the start and at each refresh. */
    static final class Loader implements ConfigDataLoader<PharosConfigImport> {
        private final Log log;

        Loader(DeferredLogFactory logs) {
            this.log = logs.getLog(PharosConfigImport.class);
        }

        @Override
        public ConfigData load(ConfigDataLoaderContext context, PharosConfigImport resource) {
            if (resource.scopes.isEmpty()) {
                return ConfigData.EMPTY;
            }
            ImportedConfig config =
                    Objects.requireNonNull(context.getBootstrapContext().get(ImportedConfig.class));
            read(config, resource);
            List<PropertySource<?>> all = new ArrayList<>();
            Set<PropertySource<?>> ofProfiles = new HashSet<>();
            resource.scopes.forEach(each -> {
                List<PropertySource<?>> sources = config.sourcesOf(each);
                all.addAll(sources);
                if (!each.profile().isEmpty()) {
                    ofProfiles.addAll(sources);
                }
            });
            ConfigData.Options options =
                    ConfigData.Options.of(ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
            return new ConfigData(
                    all,
                    source -> ofProfiles.contains(source) ? options.with(ConfigData.Option.PROFILE_SPECIFIC) : options);
        }

        private void read(ImportedConfig config, PharosConfigImport resource) {
            try {
                boolean isFirst = config.load(resource.scopes, resource.optional, resource.timeout, log::warn);
                if (isFirst && !resource.optional && config.problem().isEmpty() && config.lacksCopy(resource.scopes)) {
                    throw new PharosStartupException(
                            "No link has copied the configuration " + resource + " yet.",
                            "Check pharos.config.home, the agents' --import-prefix, and \"pharos sites list\".",
                            null);
                }
            } catch (InvalidConfigException malformed) {
                throw new PharosStartupException(
                        "The configuration in Pharos is malformed. " + malformed.getMessage(),
                        "Correct the value of the key, or revert the change with \"pharos config rollback\".",
                        malformed);
            } catch (CallFailedException failure) {
                String cause = failure.endpointFailures().isEmpty()
                        ? failure.getMessage()
                        : failure.endpointFailures().description();
                String problem = "Cannot read the configuration " + resource + ": " + cause;
                if (!resource.optional) {
                    throw new PharosStartupException(
                            problem,
                            failure.isTransient()
                                    ? "No cached copy from an earlier start is available. Start the server, or"
                                            + " correct pharos.endpoints. On a slow machine, raise"
                                            + " pharos.config.timeout."
                                    : "Check PHAROS_CREDENTIALS, and ensure that the application can read"
                                            + " these prefixes.",
                            failure);
                }
                log.warn(problem + ". The import is optional, so the application starts WITHOUT this configuration.");
            }
        }
    }
}
