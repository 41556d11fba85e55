package dev.pharos.recipes.config;

import dev.pharos.client.Client;
import dev.pharos.client.model.Subscription;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.recipes.internal.config.ConfigFollower;
import dev.pharos.recipes.internal.config.ConfigScope;
import dev.pharos.recipes.internal.config.DiskCache;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The shared configuration of an application, bound to a type of your own and updated when the keys change.
 *
 * <pre>{@code
 * record Shipping(int days, Duration timeout) {}
 *
 * SharedConfig<Shipping> config = SharedConfig.open(client, "orders", values ->
 *         new Shipping(values.getInt("shipping.days", 3), values.getDuration("shipping.timeout", ofSeconds(5))));
 * int days = config.get().days();
 * }</pre>
 *
 * <p>This class reads the same keys as the Spring starter, such as {@code config/orders/application.yml}
 * and {@code config/orders/shipping/days}. The application appears in
 * {@code pharos config status} and takes part in canary rollouts.
 *
 * <p><b>Guarantee.</b> The value is built from a consistent snapshot of the keys. If a change cannot be parsed, or your
 * binder function throws, the whole change is rejected and logged. The last valid configuration is kept on disk. That
 * copy is used at startup if the cluster is unreachable or its configuration is invalid.
 *
 * <p><b>Limit.</b> Changes in quick succession may arrive as one change.
 *
 * <p>This class is thread-safe.
 *
 * @param <T> the type to which the application binds the properties
 */
public final class SharedConfig<T> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SharedConfig.class.getName());

    private final ConfigFollower follower;
    private final List<Consumer<? super T>> listeners = new CopyOnWriteArrayList<>();
    private volatile T value;

    private SharedConfig(ConfigFollower follower, T value) {
        this.follower = follower;
        this.value = value;
    }

    /** Opens the configuration with the default options. */
    public static <T> SharedConfig<T> open(Client client, String application, Function<ConfigValues, T> binder) {
        return open(client, application, ConfigOptions.defaults(), binder);
    }

    /**
     * Reads the configuration of an application, and watches it for changes.
     *
     * @param binder builds the value from the properties, or throws to reject them. It should have no side effects
     * @throws dev.pharos.client.model.CallFailedException if the cluster can't be read, and there is no local copy
     * @throws InvalidValueException if the configuration is invalid, and there is no local copy
     */
    public static <T> SharedConfig<T> open(
            Client client, String application, ConfigOptions options, Function<ConfigValues, T> binder) {
        ConfigKeys keys = new ConfigKeys(options.prefix(), application);
        List<ConfigScope> scopes =
                ConfigScope.all(keys.root(), List.of(ConfigKeys.SHARED_APPLICATION, application), options.profiles());
        Function<SortedMap<String, ConfigEntry>, T> bind =
                files -> bind(binder, new ConfigValues(scopes, options.profiles(), files), files.keySet());
        ConfigFollower follower = new ConfigFollower(
                client, options.cacheDirectory().map(root -> DiskCache.pathOf(root, client, application, scopes)));
        try {
            follower.load(
                    scopes,
                    options.timeout(),
                    files -> Objects.requireNonNull(bind.apply(files)),
                    warning -> LOG.log(System.Logger.Level.WARNING, warning));
            SharedConfig<T> config = new SharedConfig<>(follower, bind.apply(follower.files()));
            follower.start(
                    new ConfigFollower.Application() {
                        @Override
                        public void apply(SortedMap<String, ConfigEntry> files) {
                            config.set(bind.apply(files));
                        }

                        @Override
                        public Optional<String> healthProblem() {
                            return options.health().getAsBoolean()
                                    ? Optional.empty()
                                    : Optional.of("the health check is failing");
                        }
                    },
                    keys,
                    Duration.ZERO);
            return config;
        } catch (RuntimeException failure) {
            follower.close();
            throw failure instanceof InvalidConfigException
                    ? new InvalidValueException(String.valueOf(failure.getMessage()), failure.getCause())
                    : failure;
        }
    }

    private static <T> T bind(Function<ConfigValues, T> binder, ConfigValues values, Set<String> keys) {
        try {
            return Objects.requireNonNull(binder.apply(values), "the binder returned null");
        } catch (InvalidValueException explained) {
            throw explained;
        } catch (RuntimeException failure) {
            throw new InvalidConfigException(
                    keys.isEmpty() ? "the empty configuration" : String.join(", ", keys), failure.toString(), failure);
        }
    }

    private void set(T next) {
        if (next.equals(value)) {
            return;
        }
        value = next;
        for (Consumer<? super T> listener : listeners) {
            try {
                listener.accept(next);
            } catch (RuntimeException failure) {
                LOG.log(System.Logger.Level.ERROR, "A configuration listener threw an exception", failure);
            }
        }
    }

    /** Returns the newest value, from memory. */
    public T get() {
        return value;
    }

    /**
     * Calls the listener whenever the value changes, one call at a time. The next change is not applied until the
     * listener returns.
     */
    public Subscription addListener(Consumer<? super T> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /**
     * Returns the reason if the value is out of date because a change was rejected or the cluster could not be read.
     */
    public Optional<String> problem() {
        return follower.problem();
    }

    /** Stops watching for changes. The last value can still be read. */
    @Override
    public void close() {
        follower.close();
    }
}
