package dev.pharos.cli.pharos.services;

import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.runtime.text.ByteText;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Registers a service and reports each state of the registration on standard error. Not thread-safe. */
final class RegistrationReporter {
    private static final long POLL_MILLIS = 100;
    private static final long PENDING_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final DiscoveryClient discovery;
    private final RegistrationRequest request;
    private final RunningCommand command;
    private @Nullable Registration registration;
    private RegistrationState reportedState = RegistrationState.PENDING;
    private long startedAt;
    private boolean hasWarned;

    RegistrationReporter(DiscoveryClient discovery, RegistrationRequest request, RunningCommand command) {
        this.discovery = discovery;
        this.request = request;
        this.command = command;
    }

    RegistrationRequest request() {
        return request;
    }

    /** The address of this machine that the discovery client advertises. */
    String ownHost() {
        return discovery.advertisedAddress().host();
    }

    /** @throws ExitException if the registration is invalid */
    Registration register() {
        try {
            Registration started = discovery.register(request);
            registration = started;
            startedAt = System.nanoTime();
            return started;
        } catch (IllegalArgumentException invalid) {
            throw ExitException.badArguments(String.valueOf(invalid.getMessage()));
        }
    }

    /** Keeps the service registered until the process is interrupted. */
    void runUntilShutdown(ShutdownSignals signals) throws InterruptedException {
        register();
        while (!signals.isReceived()) {
            reportState();
            Thread.sleep(POLL_MILLIS);
        }
        deregister();
    }

    /** Prints the state if it has changed, and a warning if the registration takes long. */
    void reportState() {
        Registration current = registration;
        if (current == null) {
            return;
        }
        if (current.state() != reportedState) {
            reportedState = current.state();
            // The rejection already explains the wait.
            hasWarned |= reportedState == RegistrationState.REJECTED;
            print(current, text(current));
        } else if (reportedState == RegistrationState.PENDING
                && !hasWarned
                && System.nanoTime() - startedAt > PENDING_WARNING_NANOS) {
            hasWarned = true;
            print(
                    current,
                    current.isIdTaken()
                            ? "waiting, because another process has registered this ID"
                            : "waiting, because " + findObstacle(current));
        }
    }

    private static String findObstacle(Registration pending) {
        DiscoveryException cause = pending.diagnose().join();
        return cause.reason() == DiscoveryException.Reason.PERMISSION_DENIED
                ? String.valueOf(cause.getMessage())
                : "no server responds";
    }

    private void print(Registration about, String text) {
        String name = about.instance().service() + "/" + about.instance().id();
        try {
            new OutputBuffer(command.processContext().err())
                    .line(ByteText.ofUnicode(name + ": " + text))
                    .flush();
        } catch (UncheckedIOException brokenPipe) {
            // Standard error is closed. The command continues.
        }
    }

    private static String text(Registration registration) {
        return switch (registration.state()) {
            case PENDING -> "not registered yet";
            case NO_PORT -> "registered, but cannot be called: " + registration.problem();
            case REGISTERED -> registeredText(registration.instance());
            case UNCERTAIN -> "the registry does not respond";
            case LOST -> "the registration is lost; registering again";
            case REJECTED -> "waiting, because " + registration.problem();
            case CLOSED -> "deregistered";
        };
    }

    private static String registeredText(ServiceInstance instance) {
        String text = "registered at " + InstanceFormatter.address(instance);
        return instance.ports().isEmpty() ? text + ", but cannot be called without a --port" : text;
    }

    /** Deregisters the service, and waits until no new calls arrive. */
    void deregister() {
        if (registration != null) {
            if (reportedState == RegistrationState.PENDING && registration.state() == RegistrationState.PENDING) {
                // It was never registered, so do not report a deregistration.
                reportedState = RegistrationState.CLOSED;
            }
            registration.close();
            reportState();
        }
    }
}
