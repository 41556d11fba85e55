package dev.pharos.spring.internal.config;

import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.spring.internal.connection.ClientFactory;
import dev.pharos.spring.internal.connection.PharosProperties;
import dev.pharos.spring.internal.connection.PharosStartupException;
import dev.pharos.wire.registry.SiteKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    /** A later one overrides an earlier one. */
    private final List<ConfigContext> contexts;

    private final boolean optional;

    private PharosConfigImport(List<ConfigContext> contexts, boolean optional) {
        super(optional);
        this.contexts = contexts;
        this.optional = optional;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PharosConfigImport that && contexts.equals(that.contexts);
    }

    @Override
    public int hashCode() {
        return contexts.hashCode();
    }

    @Override
    public String toString() {
        return contexts.stream().map(ConfigContext::prefix).distinct().collect(Collectors.joining(", ", SCHEME, ""));
    }

    /** Finds the contexts of an import, once the profiles are known. */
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
            if (!connection.enabled() || !properties.enabled()) {
                return List.of(new PharosConfigImport(List.of(), true));
            }
            ConfigurableBootstrapContext bootstrap = context.getBootstrapContext();
            bootstrap.registerIfAbsent(ClientFactory.class, registry -> new ClientFactory());
            bootstrap.registerIfAbsent(
                    ConfigCache.class,
                    registry -> new ConfigCache(clientFactory(registry).create(connection, ClientMetrics.NONE)));
            List<String> names = names(location, properties, binder);
            String copyPrefix = copyPrefix(properties.home(), connection.site());
            List<ConfigContext> contexts = Stream.concat(Stream.of(""), profiles.getAccepted().stream())
                    .flatMap(profile ->
                            names.stream().map(name -> new ConfigContext(properties, copyPrefix, name, profile)))
                    .distinct()
                    .toList();
            return List.of(new PharosConfigImport(contexts, location.isOptional()));
        }

        private static String copyPrefix(@Nullable String home, @Nullable String site) {
            if (!StringUtils.hasText(home) || home.equals(site)) {
                return "";
            }
            if (!StringUtils.hasText(site) || !SiteKeys.isName(home)) {
                throw new PharosStartupException(
                        "pharos.config.home is " + home + ", and pharos.site is "
                                + (site == null ? "not set." : site + "."),
                        "Set both to names of sites, such as eu-1. pharos.site is where this application runs.",
                        null);
            }
            return new SiteKeys(home).copyPrefix();
        }

        private static ClientFactory clientFactory(BootstrapContext bootstrap) {
            return Objects.requireNonNull(bootstrap.get(ClientFactory.class));
        }

        private static List<String> names(ConfigDataLocation location, ConfigProperties properties, Binder binder) {
            String name = location.getNonPrefixedValue(SCHEME);
            if (name.contains(":") || name.startsWith("/")) {
                throw new PharosStartupException(
                        "spring.config.import=" + location + " contains an address or a path.",
                        "Write pharos: or pharos:NAME. Set the address in pharos.endpoints, and the folder in"
                                + " pharos.config.prefix.",
                        null);
            }
            if (!name.isEmpty()) {
                return List.of(name);
            }
            String application = StringUtils.hasText(properties.name())
                    ? properties.name()
                    : binder.bind("spring.application.name", String.class).orElseGet(properties::defaultContext);
            return List.of(properties.defaultContext(), application);
        }
    }

    /** Reads the contexts, at the start and at each refresh. */
    static final class Loader implements ConfigDataLoader<PharosConfigImport> {
        private final Log log;

        Loader(DeferredLogFactory logs) {
            this.log = logs.getLog(PharosConfigImport.class);
        }

        @Override
        public ConfigData load(ConfigDataLoaderContext context, PharosConfigImport resource) {
            if (resource.contexts.isEmpty()) {
                return ConfigData.EMPTY;
            }
            ConfigCache cache =
                    Objects.requireNonNull(context.getBootstrapContext().get(ConfigCache.class));
            sync(cache, resource);
            List<PropertySource<?>> all = new ArrayList<>();
            Set<PropertySource<?>> ofProfiles = new HashSet<>();
            cache.load(resource.contexts).forEach((each, sources) -> {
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

        private void sync(ConfigCache cache, PharosConfigImport resource) {
            try {
                if (!resource.optional && !cache.wasLoaded(resource.contexts) && cache.lacksCopy(resource.contexts)) {
                    throw new PharosStartupException(
                            "No link has copied the configuration " + resource + " yet.",
                            "Check pharos.config.home, the agents' --import-prefix, and \"pharos sites list\".",
                            null);
                }
                cache.sync(resource.contexts);
            } catch (CallFailedException failure) {
                String cause = failure.endpointFailures().isEmpty() ? failure.getMessage() : failure.endpointFailures();
                String problem = "Cannot read the configuration " + resource + ": " + cause;
                if (!resource.optional && !cache.wasLoaded(resource.contexts)) {
                    throw new PharosStartupException(
                            problem,
                            failure.isTransient()
                                    ? "Start the server, or correct pharos.endpoints. To start without this"
                                            + " configuration, import optional:pharos: instead. In a test, use"
                                            + " @PharosTest or set pharos.enabled=false."
                                    : "Check pharos.auth.*, and that the user may read all keys with these prefixes.",
                            failure);
                }
                log.warn(problem + ". The application continues with the values that it has.");
            }
        }
    }
}
