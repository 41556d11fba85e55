package dev.pharos.spring.internal.registration;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.spring.internal.connection.ClientFactory;
import dev.pharos.spring.internal.connection.PharosProperties;
import dev.pharos.spring.internal.connection.PharosStartupException;
import java.time.Duration;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.ResolvableType;
import org.springframework.core.log.LogMessage;

/**
 * Registers the application when it is ready for traffic, and drains it before its web server stops. In between, the
 * instance gets no calls while the application refuses traffic. Thread-safe.
 *
 * <p>It doesn't extend Spring Cloud's base class, which registers before the application's runners have finished, and
 * needs a web server on the class path. It publishes the same events and calls the same hooks.
 */
public final class PharosAutoRegistration implements AutoServiceRegistration, SmartLifecycle, SmartApplicationListener {
    private static final Log LOG = LogFactory.getLog(PharosAutoRegistration.class);

    private final ApplicationContext context;
    private final PharosServiceRegistry registry;
    private final PharosRegistration instance;
    private final RegistrationProperties properties;
    private final Duration timeout;

    @GuardedBy("this")
    private boolean isRunning;

    @GuardedBy("this")
    private boolean isReady;

    /** Creates the registration, for which startup waits up to the timeout. */
    public PharosAutoRegistration(
            ApplicationContext context,
            PharosServiceRegistry registry,
            PharosRegistration instance,
            RegistrationProperties properties,
            Duration timeout) {
        this.context = context;
        this.registry = registry;
        this.instance = instance;
        this.properties = properties;
        this.timeout = timeout;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return AvailabilityChangeEvent.class.isAssignableFrom(type) || ContextClosedEvent.class.isAssignableFrom(type);
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        // Child contexts pass their events up.
        if (event.getSource() instanceof ApplicationContext source && !source.equals(context)) {
            return;
        }
        if (event instanceof ContextClosedEvent) {
            // This comes before the first phase of the shutdown, in which a gRPC server already stops.
            stop();
        } else if (event instanceof AvailabilityChangeEvent<?> change
                && change.getState() instanceof ReadinessState state) {
            setReady(state == ReadinessState.ACCEPTING_TRAFFIC);
        }
    }

    private synchronized void setReady(boolean ready) {
        isReady = ready;
        if (registry.find(instance).isPresent()) {
            registry.setReady(instance, ready);
        } else if (ready
                && isRunning
                && properties.register()
                && !context.getBean(ClientFactory.class).isOffline(context.getBean(PharosProperties.class))) {
            register();
        }
    }

    private void register() {
        if (instance.getPort() <= 0) {
            LOG.info(LogMessage.format(
                    "%s is not registered in Pharos, because it has no web server. To register another port, set"
                            + " pharos.discovery.port.",
                    instance.getServiceId()));
            return;
        }
        context.publishEvent(new InstancePreRegisteredEvent(this, instance));
        hooks().forEach(hook -> hook.postProcessBeforeStartRegister(instance));
        registry.register(instance);
        registry.find(instance).ifPresent(this::awaitRegistered);
        hooks().forEach(hook -> hook.postProcessAfterStartRegister(instance));
        context.publishEvent(new InstanceRegisteredEvent<>(this, properties));
    }

    private Stream<RegistrationLifecycle<PharosRegistration>> hooks() {
        ResolvableType type =
                ResolvableType.forClassWithGenerics(RegistrationLifecycle.class, PharosRegistration.class);
        return context.<RegistrationLifecycle<PharosRegistration>>getBeanProvider(type)
                .orderedStream();
    }

    private void awaitRegistered(Registration registration) {
        try {
            registration.awaitRegistered(timeout);
            LOG.info(LogMessage.format("Registered %s in Pharos", instance));
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        } catch (DiscoveryException failure) {
            if (properties.failFast()) {
                throw new PharosStartupException(
                        "The registration in Pharos failed: " + failure.getMessage(),
                        "Check pharos.endpoints and pharos.auth.*. To start anyway and register later, set"
                                + " pharos.discovery.fail-fast=false.",
                        failure);
            }
            LOG.warn(LogMessage.format(
                    "Not registered in Pharos yet; retrying in the background: %s", failure.getMessage()));
            whenDone(registration.registered(), (revision, closed) -> {
                if (closed == null) {
                    LOG.info(LogMessage.format("Registered %s in Pharos", instance));
                }
            });
        }
    }

    @Override
    public synchronized void start() {
        isRunning = true;
        setReady(isReady);
    }

    /** Drains the application and all further instances that it has registered, while its servers still take calls. */
    @Override
    public synchronized void stop() {
        isRunning = false;
        if (registry.registrations().isEmpty()) {
            return;
        }
        registry.find(instance).ifPresentOrElse(this::deregisterAll, registry::close);
        try {
            // A consumer confirms that it no longer chooses this instance. There is no confirmation that the calls
            // already routed to this instance have arrived.
            Thread.sleep(properties.gracePeriod().toMillis());
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    private void deregisterAll(Registration registration) {
        // The discovery client reports this, too, but to the JDK's logging, which stops when the JVM begins to exit.
        if (registration.state() != RegistrationState.REGISTERED) {
            LOG.warn("Consumers might not be notified that " + instance + " is stopping: " + registration.problem());
        }
        hooks().forEach(hook -> hook.postProcessBeforeStopRegister(instance));
        registry.close();
        hooks().forEach(hook -> hook.postProcessAfterStopRegister(instance));
        LOG.info("Deregistered " + instance + " from Pharos");
    }

    @Override
    public synchronized boolean isRunning() {
        return isRunning;
    }

    /** The web server also keeps running while Spring's tests pause a context. */
    @SuppressWarnings("MissingOverride") // Spring 6 lacks this method.
    public boolean isPauseable() {
        return false;
    }
}
