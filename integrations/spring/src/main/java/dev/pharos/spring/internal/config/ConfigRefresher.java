package dev.pharos.spring.internal.config;

import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.InvalidConfigException;
import dev.pharos.recipes.internal.config.ConfigFollower;
import java.beans.PropertyDescriptor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.ContextRefreshedWithApplicationEvent;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;

/**
 * Refreshes the application when an imported key changes, atomically. Unlike Spring Cloud's refresh, it validates the
 * values first, binds only the affected beans, resets properties that are no longer set, and rolls back if a bean fails
 * nevertheless. It runs on the follower's thread.
 */
public final class ConfigRefresher implements ApplicationListener<ApplicationReadyEvent> {
    private static final Log LOG = LogFactory.getLog(ConfigRefresher.class);

    /** The beans of these properties are bound again, but what was built from them stays. */
    private static final List<String> READ_AT_START = List.of(
            "server",
            "management.server",
            "pharos",
            "spring.datasource",
            "spring.r2dbc",
            "spring.jpa",
            "spring.data",
            "spring.kafka",
            "spring.rabbitmq",
            "spring.mail",
            "spring.security");

    private static final String ROUTE_LOCATOR = "routeDefinitionRouteLocator";
    private static final Duration ROUTES_TIMEOUT = Duration.ofSeconds(30);

    /** The beans about which the application has been warned. */
    private final Set<String> updatedInPlace = ConcurrentHashMap.newKeySet();

    private final ConfigurableApplicationContext context;
    private final Optional<ImportedConfig> imported;
    private final Supplier<Optional<String>> instance;
    private final Supplier<Optional<String>> healthProblem;

    /**
     * Creates a refresher, which starts when the application is ready.
     *
     * @param imported empty if the application imports nothing
     * @param instance supplies the ID of the application's registration
     * @param healthProblem supplies the reason why the application is unhealthy
     */
    public ConfigRefresher(
            ConfigurableApplicationContext context,
            Optional<ImportedConfig> imported,
            Supplier<Optional<String>> instance,
            Supplier<Optional<String>> healthProblem) {
        this.context = context;
        this.imported = imported;
        this.instance = instance;
        this.healthProblem = healthProblem;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (imported.isEmpty() || !event.getApplicationContext().equals(context)) {
            return;
        }
        ImportedConfig config = imported.get();
        Refresh refresh = new Refresh(config, event);
        if (config.properties().watch().enabled()) {
            config.follower()
                    .start(
                            refresh,
                            new ConfigKeys(config.properties().prefix(), config.reportingName()),
                            config.properties().watch().delay());
        } else {
            config.onRefresh(() -> config.follower().poll(refresh::check));
            config.follower().keepCopy();
        }
    }

    /** Extends Spring Cloud's refresher to reuse its code for reloading the environment. */
    private final class Refresh extends ConfigDataContextRefresher implements ConfigFollower.Application {
        private final ImportedConfig config;
        private final SpringApplication application;
        private final Map<String, String> pendingRestart = new ConcurrentSkipListMap<>();
        private final BindingCheck bindings = new BindingCheck(context);

        Refresh(ImportedConfig config, ApplicationReadyEvent start) {
            super(
                    context,
                    context.getBean(RefreshScope.class),
                    context.getBean(RefreshAutoConfiguration.RefreshProperties.class));
            this.config = config;
            this.application = start.getSpringApplication();
            onApplicationEvent(
                    new ContextRefreshedWithApplicationEvent(start.getSpringApplication(), start.getArgs(), context));
        }

        ConfigChange check(SortedMap<String, ConfigEntry> files) {
            ConfigChange change = new ConfigChange(context.getEnvironment(), config, files, application);
            bindings.check(change, beansOf(change));
            return change;
        }

        private List<ConfigurationPropertiesBean> beansOf(ConfigChange change) {
            return ConfigurationPropertiesBean.getAll(context).values().stream()
                    .filter(bean -> change.affects(bean.getAnnotation().prefix()))
                    .toList();
        }

        @Override
        public void apply(SortedMap<String, ConfigEntry> files) {
            // A manually requested refresh synchronizes on the same monitor.
            synchronized (context.getBean(ContextRefresher.class)) {
                ConfigChange change = check(files);
                try {
                    refresh(change, files, Runnable::run);
                } catch (RuntimeException | LinkageError failure) {
                    rollBack();
                    throw new InvalidConfigException(
                            change.keyOf(""),
                            (failure instanceof BeanCreationException creation
                                            ? "the bean " + creation.getBeanName()
                                            : "a bean")
                                    + " failed with the new configuration: "
                                    + NestedExceptionUtils.getMostSpecificCause(failure),
                            failure);
                }
                READ_AT_START.forEach(prefix -> change.trackStartupProperties(prefix, pendingRestart));
                beansOf(change).stream()
                        .filter(bean -> bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT)
                        .forEach(bean -> change.trackStartupProperties(
                                bean.getAnnotation().prefix(), pendingRestart));
                LOG.info("Refreshed the configuration from Pharos. Changed: " + change.changed()
                        + (pendingRestart.isEmpty() ? "" : "; " + remark()));
            }
        }

        private void rollBack() {
            SortedMap<String, ConfigEntry> previous = config.follower().files();
            refresh(new ConfigChange(context.getEnvironment(), config, previous, application), previous, step -> {
                try {
                    step.run();
                } catch (RuntimeException | LinkageError failure) {
                    LOG.error(
                            "A bean also fails with the previous configuration, so the change may not be the cause",
                            failure);
                }
            });
            // The recorded errors would keep the health DOWN permanently, in all instances at once.
            context.getBeanProvider(ConfigurationPropertiesRebinder.class)
                    .ifAvailable(rebinder -> rebinder.getErrors().clear());
            getScope().getErrors().clear();
        }

        private void refresh(ConfigChange change, SortedMap<String, ConfigEntry> files, Consumer<Runnable> runner) {
            config.refreshWith(files, this::updateEnvironment);
            if (!change.next().getPropertySources().contains(ConfigChange.DECRYPTED)) {
                // Spring Cloud replaces the decrypted values, but never removes the last.
                context.getEnvironment().getPropertySources().remove(ConfigChange.DECRYPTED);
            }
            if (change.changed().isEmpty()) {
                return;
            }
            List<Runnable> steps = new ArrayList<>();
            context.getBeanProvider(ConfigurationPropertiesRebinder.class)
                    .ifAvailable(rebinder -> beansOf(change).stream()
                            .filter(bean -> rebinder.getBeanNames().contains(bean.getName())
                                    && bean.asBindTarget().getBindMethod() != BindMethod.VALUE_OBJECT)
                            .forEach(bean -> steps.add(() -> rebind(bean, change, rebinder))));
            steps.add(() -> requireRoutes(change));
            steps.add(() -> change.resetLoggers().forEach(ConfigRefresher.this::resetLevel));
            // With the context as its source, the event would make Spring Cloud bind all beans.
            steps.add(() -> context.publishEvent(new EnvironmentChangeEvent(this, change.changed())));
            steps.add(getScope()::refreshAll);
            for (String name : context.getBeanDefinitionNames()) {
                BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
                if (RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(definition.getScope())
                        && !definition.isLazyInit()) {
                    steps.add(() -> context.getBean(name));
                }
            }
            steps.forEach(runner);
        }

        private void warnOfUpdateInPlace(String bean) {
            if (!context.getBean(bean).getClass().getName().startsWith("org.springframework.")
                    && updatedInPlace.add(bean)) {
                LOG.warn("The properties of the bean " + bean + " were updated one by one, so a concurrent call can see"
                        + " both old and new values. To replace the bean as a whole, add @RefreshScope.");
            }
        }

        private void rebind(
                ConfigurationPropertiesBean bean, ConfigChange change, ConfigurationPropertiesRebinder rebinder) {
            if (context.getBean(SwappableProperties.class)
                            .trySwap(
                                    bean.getName(),
                                    () -> bindings.bindNewInstance(
                                            bean, context.getEnvironment(), bindings.handler(bean)))
                    || !rebinder.rebind(bean.getName())) {
                return;
            }
            warnOfUpdateInPlace(bean.getName());
            List<ConfigurationPropertyName> removed =
                    change.removedBelow(bean.getAnnotation().prefix());
            try {
                if (!removed.isEmpty()) {
                    Object fresh = bindings.bindNewInstance(bean, context.getEnvironment(), BindHandler.DEFAULT);
                    removed.forEach(name -> reset(
                            name,
                            new BeanWrapperImpl(fresh),
                            new BeanWrapperImpl(Objects.requireNonNull(bean.getInstance()))));
                }
            } catch (RuntimeException unknownDefault) {
                LOG.warn("Cannot reset the removed properties " + removed + ", so the bean " + bean.getName()
                        + " keeps their values until a restart: " + unknownDefault);
            }
        }

        @Override
        public String remark() {
            return pendingRestart.isEmpty()
                    ? ""
                    : "a restart is required to apply " + String.join(", ", pendingRestart.keySet());
        }

        @Override
        public Optional<String> healthProblem() {
            return healthProblem.get();
        }

        @Override
        public String instance() {
            return instance.get().orElseGet(ConfigFollower.Application.super::instance);
        }
    }

    /** Spring Cloud Gateway only logs routes that it can't build, and doesn't start with them. */
    private void requireRoutes(ConfigChange change) {
        if (change.affects("spring.cloud.gateway") && context.containsBean(ROUTE_LOCATOR)) {
            Object locator = context.getBean(ROUTE_LOCATOR);
            Method routes = ClassUtils.getMethod(locator.getClass(), "getRoutes");
            if (ReflectionUtils.invokeMethod(routes, locator) instanceof Flux<?> all) {
                all.then().block(ROUTES_TIMEOUT);
            }
        }
    }

    private void resetLevel(String name) {
        LoggerGroup group = context.getBeanProvider(LoggerGroups.class)
                .getIfUnique(LoggerGroups::new)
                .get(name);
        context.getBeanProvider(LoggingSystem.class).ifUnique(logging -> {
            if (name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
                logging.setLogLevel(null, LogLevel.INFO);
            } else {
                (group == null ? List.of(name) : group.getMembers())
                        .forEach(logger -> logging.setLogLevel(logger, null));
            }
        });
    }

    /** Binding ignores a property that is no longer set, so reverting a change would otherwise have no effect. */
    @SuppressWarnings("unchecked") // Both beans have the same class.
    private static void reset(ConfigurationPropertyName name, BeanWrapper fresh, BeanWrapper live) {
        String element = name.getElement(0, ConfigurationPropertyName.Form.UNIFORM);
        Optional<String> property = Stream.of(fresh.getPropertyDescriptors())
                .map(PropertyDescriptor::getName)
                .filter(each -> each.equalsIgnoreCase(element) && fresh.isReadableProperty(each))
                .findFirst();
        if (property.isEmpty()) {
            return;
        }
        Object value = fresh.getPropertyValue(property.get());
        Object present = live.getPropertyValue(property.get());
        if (live.isWritableProperty(property.get())) {
            live.setPropertyValue(property.get(), value);
        } else if (present instanceof Map<?, ?> map && value instanceof Map<?, ?> wanted) {
            map.keySet().retainAll(wanted.keySet());
            ((Map<Object, Object>) map).putAll(wanted);
        } else if (present instanceof Collection<?> elements && value instanceof Collection<?> wanted) {
            elements.clear();
            ((Collection<Object>) elements).addAll(wanted);
        } else if (present != null && value != null && name.getNumberOfElements() > 1) {
            reset(name.subName(1), new BeanWrapperImpl(value), new BeanWrapperImpl(present));
        }
    }
}
