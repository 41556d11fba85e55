package dev.pharos.cli.pharos.services;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.RegistryReader.ConsumerSummary;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * {@code drain}, {@code offline}, {@code weight} and {@code reset}: override the status or the weight that an instance
 * reports. Each of the first three changes only its own part of the override. Its lifetime is that of the status.
 */
final class InstanceCommands {
    private static final long POLL_MILLIS = 100;
    private static final Optional<InstanceStatus> DRAINING = Optional.of(InstanceStatus.DRAINING);
    private static final Flag FOR =
            Flag.duration("for", "0s", "remove the override after this time; 0s keeps it until a reset");
    private static final Flag REASON = Flag.string("reason", "", "reason for the override, shown by list and show");
    private static final Flag AHEAD = Flag.bool("ahead", "allow an instance that is not registered yet");

    private static final Flag WAIT = Flag.duration(
            "wait", "0s", "maximum time to wait for all consumers of the service to acknowledge the drain");

    static final Command DRAIN = Command.of(
            "drain",
            "SERVICE ID",
            "Stops new calls to an instance; calls in progress finish",
            command -> adjust(command, DRAINING),
            AHEAD,
            FOR,
            REASON,
            WAIT);

    static final Command OFFLINE = Command.of(
            "offline",
            "SERVICE ID",
            "Takes an instance out of service for maintenance",
            command -> adjust(command, Optional.of(InstanceStatus.MAINTENANCE)),
            AHEAD,
            FOR,
            REASON);

    static final Command WEIGHT = Command.of(
            "weight",
            "SERVICE ID NUMBER",
            "Sets the weight of an instance, which determines its share of calls; the default is 100",
            command -> adjust(command, Optional.empty()),
            AHEAD,
            FOR,
            REASON);

    static final Command RESET = Command.of(
            "reset", "SERVICE ID", "Undoes drain, offline and weight for an instance", InstanceCommands::reset);

    private InstanceCommands() {}

    private static void adjust(RunningCommand command, Optional<InstanceStatus> status) throws InterruptedException {
        int count = status.isPresent() ? 2 : 3;
        List<String> positional = ServicesContext.positional(command, count, count);
        Optional<Integer> weight = status.isPresent() ? Optional.empty() : Optional.of(parseWeight(positional.get(2)));
        String reason = ServicesContext.optionalString(command, "reason").orElse("");
        Optional<Duration> time = parseDuration(command);
        InstanceOverride override = ExitException.checkingArguments(() -> new InstanceOverride(status, weight, reason));
        try (ServicesContext context = ServicesContext.open(command)) {
            String service = positional.get(0);
            String id = positional.get(1);
            context.requireNames(service, id);
            Optional<InstanceRecord> before = find(context.registry().service(service), id);
            if (before.isEmpty() && !command.arguments().isTrue("ahead") && !context.mayBePreserved(service, id)) {
                before = Optional.of(context.instance(service, id));
            }
            long revision = before.filter(
                            record -> status.equals(DRAINING) && time.isEmpty() && hasPermanently(record, override))
                    .map(InstanceRecord::overrideRevision)
                    .orElseGet(() -> write(context, service, id, override, time));
            print(context, context.registry().service(service), id);
            Duration wait = status.equals(DRAINING) ? command.arguments().duration(WAIT.name()) : Duration.ZERO;
            if (!wait.isZero() && mayBeCalled(context, service, before)) {
                awaitConsumers(context, service, revision, wait);
            } else if (!wait.isZero()) {
                context.warn("did not wait for the consumers, because " + id + " is not registered");
            }
        }
    }

    /** Consumers call an instance that is not registered only during self-preservation. */
    private static boolean mayBeCalled(ServicesContext context, String service, Optional<InstanceRecord> record) {
        return record.flatMap(InstanceRecord::reported).isPresent()
                || context.registry().consumers(service).preservingCount() > 0;
    }

    private static boolean hasPermanently(InstanceRecord record, InstanceOverride wanted) {
        return record.overrideLease() == 0
                && record.override()
                        .filter(stored -> wanted.withDefaultsFrom(stored).equals(stored))
                        .isPresent();
    }

    private static long write(
            ServicesContext context, String service, String id, InstanceOverride override, Optional<Duration> time) {
        return time.isPresent()
                ? context.admin().override(service, id, override, time.get())
                : context.admin().override(service, id, override);
    }

    private static int parseWeight(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException none) {
            throw ExitException.badArguments("the weight must be an integer: " + text);
        }
    }

    private static Optional<Duration> parseDuration(RunningCommand command) {
        Duration time = command.arguments().duration("for");
        if (time.isNegative() || (!time.isZero() && time.toSeconds() == 0)) {
            throw ExitException.badArguments("--for must be at least 1s");
        }
        return time.isZero() ? Optional.empty() : Optional.of(Duration.ofSeconds(time.toSeconds()));
    }

    /**
     * Waits until all consumers have acknowledged the revision. Without any known consumer, waits for the whole time,
     * because some applications may watch the service without sending acknowledgements.
     *
     * @throws ExitException if a consumer has not acknowledged it in time
     */
    private static void awaitConsumers(ServicesContext context, String service, long revision, Duration timeout)
            throws InterruptedException {
        long start = System.nanoTime();
        ConsumerSummary summary = context.registry().consumers(service);
        while (summary.count() == 0 || summary.minRevision() < revision) {
            if (System.nanoTime() - start >= timeout.toNanos()) {
                if (summary.count() == 0) {
                    context.warn("no consumer of " + service + " acknowledges drains, so the command has only waited");
                    return;
                }
                throw ExitException.error(ByteText.ofUnicode("the drain was applied, but not all " + summary.count()
                        + " consumers of " + service + " acknowledged it in time; see: pharos services callers "
                        + TerminalText.shellWord(service)));
            }
            Thread.sleep(POLL_MILLIS);
            summary = context.registry().consumers(service);
        }
    }

    /** {@code reset}: removes the override of an instance. */
    private static void reset(RunningCommand command) {
        List<String> positional = ServicesContext.positional(command, 2, 2);
        String service = positional.get(0);
        String id = positional.get(1);
        try (ServicesContext context = ServicesContext.open(command)) {
            context.requireNames(service, id);
            if (!context.admin().clearOverride(service, id)) {
                // Fails if there is no such instance either, which is probably a typing error.
                context.instance(service, id);
            }
            Optional<ServiceRecord> after = context.registry().service(service);
            print(context, after, id);
            if (find(after, id).isEmpty()) {
                context.warn(id + " is not registered; it gets calls when it registers");
            }
            requireNoOwnMaintenance(service, id, find(after, id));
        }
    }

    /** An operator who resets an instance expects it to get calls again. */
    private static void requireNoOwnMaintenance(String service, String id, Optional<InstanceRecord> record) {
        if (record.flatMap(InstanceRecord::reported)
                .filter(instance -> instance.status() == InstanceStatus.MAINTENANCE)
                .isPresent()) {
            throw ExitException.escapedError(service + "/" + id
                    + " has no override now, but reports maintenance itself. End that where it was set:"
                    + " in the application, or through the Consul or Eureka API of its agent");
        }
    }

    private static Optional<InstanceRecord> find(Optional<ServiceRecord> service, String id) {
        return service.map(known -> known.recordsById().get(id));
    }

    /** Prints an instance after a change, unless nothing is left of it. Warns if no instance is available any more. */
    private static void print(ServicesContext context, Optional<ServiceRecord> service, String id) {
        find(service, id)
                .ifPresent(one -> context.print(
                        () -> new InstanceFormatter(Instant.now()).list(List.of(one)), () -> RegistryJson.of(one)));
        service.filter(all -> !all.instances().isEmpty() && all.available() == 0)
                .ifPresent(all -> context.warn("no instance of " + all.name() + " is available now"));
    }
}
