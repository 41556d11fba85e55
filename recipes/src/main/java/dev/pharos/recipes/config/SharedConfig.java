package dev.pharos.recipes.config;

import dev.pharos.client.Client;
import dev.pharos.client.model.Subscription;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigFolder;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.recipes.internal.config.ConfigFollower;
import dev.pharos.recipes.internal.config.ConfigScope;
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
 * The shared configuration of an application, as a value of your own type that follows the cluster.
 *
 * <pre>{@code
 * record Shipping(int days, Duration timeout) {}
 *
 * SharedConfig<Shipping> config = SharedConfig.open(client, "orders", values ->
 *         new Shipping(values.getInt("shipping.days", 3), values.getDuration("shipping.timeout", ofSeconds(5))));
 * int days = config.get().days();
 * }</pre>
 *
 * <p>It reads the keys that the Spring starter reads, such as {@code config/application.yml}, {@code config/orders.yml}
 * and {@code config/orders/shipping/days}, and takes part in {@code pharos config status} and canaries.
 *
 * <p><b>Guarantee.</b> The value is made from the keys of one moment. A change that can't be parsed, or for which your
 * function throws, is refused as a whole and logged. The last good configuration is kept on disk, and a start uses it
 * while the cluster is unreachable or has an invalid one.
 *
 * <p><b>Limit.</b> Changes that follow each other quickly may arrive as one.
 *
 * <p>Thread-safe.
 *
 * @param <T> what the application makes of the properties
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
     * Reads the configuration of an application, and follows it.
     *
     * @param binder makes the value, and throws to refuse the properties. It should have no other effect
     * @throws dev.pharos.client.model.CallFailedException if the cluster can't be read, and there is no copy
     * @throws IllegalArgumentException if the configuration is invalid, and there is no copy
     */
    public static <T> SharedConfig<T> open(
            Client client, String application, ConfigOptions options, Function<ConfigValues, T> binder) {
        if (application.isEmpty()) {
            throw new IllegalArgumentException("the name of an application must not be empty; use one such as orders");
        }
        ConfigFolder folder = new ConfigFolder(options.prefix());
        List<ConfigScope> scopes =
                ConfigScope.all(folder, List.of(ConfigFolder.SHARED_APPLICATION, application), options.profiles(), ",");
        Function<SortedMap<String, ConfigEntry>, T> bind =
                files -> bind(binder, new ConfigValues(scopes, options.profiles(), files), files.keySet());
        ConfigFollower follower = new ConfigFollower(
                client,
                Optional.of(ConfigFollower.copyFile(
                        options.cacheDirectory(),
                        application,
                        client.endpoints(),
                        List.of(client.namespace().prefix().toHex(), scopes))));
        try {
            follower.load(
                    scopes,
                    options.timeout(),
                    files -> Objects.requireNonNull(bind.apply(files)),
                    warning -> LOG.log(System.Logger.Level.WARNING, warning));
            SharedConfig<T> config = new SharedConfig<>(follower, bind.apply(follower.files()));
            follower.start(
                    new ConfigFollower.Program() {
                        @Override
                        public void apply(SortedMap<String, ConfigEntry> files) {
                            config.set(bind.apply(files));
                        }

                        @Override
                        public Optional<String> healthProblem() {
                            return options.health().getAsBoolean()
                                    ? Optional.empty()
                                    : Optional.of("its health check fails");
                        }
                    },
                    folder,
                    application,
                    Duration.ZERO);
            return config;
        } catch (RuntimeException failure) {
            follower.close();
            throw failure;
        }
    }

    private static <T> T bind(Function<ConfigValues, T> binder, ConfigValues values, Set<String> keys) {
        try {
            return Objects.requireNonNull(binder.apply(values), "the binder has returned null");
        } catch (InvalidConfigException explained) {
            throw explained;
        } catch (RuntimeException failure) {
            throw new InvalidConfigException(String.join(", ", keys), failure.toString(), failure);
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
                LOG.log(System.Logger.Level.ERROR, "A listener of the configuration has failed", failure);
            }
        }
    }

    /** Returns the newest value, from memory. */
    public T get() {
        return value;
    }

    /** Calls the listener with each later value that differs, one call at a time. The next change waits for it. */
    public Subscription addListener(Consumer<? super T> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns why the value isn't that of the cluster: a change was refused, or the cluster couldn't be read. */
    public Optional<String> problem() {
        return follower.problem();
    }

    /** Stops following. The last value can still be read. */
    @Override
    public void close() {
        follower.close();
    }
}
