package dev.pharos.cli.pharos.services;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** {@code register}: registers a service for an application without a discovery client, while it runs. */
public final class RegisterServiceCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "register",
                "SERVICE [-- COMMAND ...]",
                "Registers a service while a command runs, or until it is interrupted",
                Flag.bool("at-once", "register without waiting for the command to listen on the first port"),
                Flag.duration("drain-delay", "2s", "time to wait at shutdown if consumers cannot acknowledge a drain"),
                Flag.duration("grace", "5s", "maximum time to wait at shutdown for consumers to stop calling"),
                Flag.string("host", "", "address that consumers connect to; detected by default"),
                Flag.string("id", "", "ID of the instance; host and first port by default"),
                Flag.strings("metadata", "", "metadata entry as NAME=VALUE; can be repeated"),
                Flag.strings("port", "", "port as NAME=NUMBER; can be repeated"),
                Flag.strings("tag", "", "tag of the instance; can be repeated"),
                Flag.duration("ttl", "10s", "remove the instance after this time if this process crashes"),
                Flag.string("version", "", "version of the application"),
                Flag.integer("weight", "100", "share of the calls, relative to other instances"),
                Flag.string("zone", "", "zone of the instance"));
    }

    @Override
    public void run(RunningCommand runningCommand) throws InterruptedException {
        List<String> positional = runningCommand.positional();
        int own = positional.size() - Math.max(0, runningCommand.arguments().countAfterDashes());
        if (own != 1) {
            throw ExitException.badArguments("specify one service, and its command after --");
        }
        RegistrationRequest registrationRequest =
                registrationRequest(runningCommand, ByteText.toUnicode(positional.get(0)));
        List<String> command = positional.subList(own, positional.size());
        try (ServicesContext context =
                        ServicesContext.openFollowing(runningCommand, ServicesContext.keysOf(runningCommand));
                DiscoveryClient discovery = DiscoveryClient.of(
                        context.client(), DiscoveryOptions.defaults().withKeys(context.keys()))) {
            RegistrationReporter reporter = new RegistrationReporter(discovery, registrationRequest, runningCommand);
            if (command.isEmpty()) {
                reporter.runUntilShutdown(runningCommand.signals());
            } else {
                boolean waits = !runningCommand.arguments().isTrue("at-once")
                        && !registrationRequest.ports().isEmpty();
                new SupervisedProcess(runningCommand, reporter, waits).run(command);
            }
        }
    }

    private static RegistrationRequest registrationRequest(RunningCommand runningCommand, String service) {
        ParsedArguments arguments = runningCommand.arguments();
        try {
            RegistrationRequest registrationRequest = RegistrationRequest.of(service)
                    .withLifetime(Lifetime.OTHER_PROCESS)
                    .withAttributes(attributes(runningCommand))
                    .withWeight(Math.toIntExact(arguments.integer("weight")))
                    .withTtl(arguments.duration("ttl"))
                    .withDrainTimeout(arguments.duration("grace"))
                    .withDrainDelay(arguments.duration("drain-delay"));
            for (Map.Entry<String, String> port : ServiceCommands.parsePairs(strings(arguments, "port"), "a port")
                    .entrySet()) {
                registrationRequest = registrationRequest.withPort(port.getKey(), Integer.parseInt(port.getValue()));
            }
            // Otherwise the discovery client would use the ports of this process.
            registrationRequest =
                    registrationRequest.ports().isEmpty() ? registrationRequest.withoutPort() : registrationRequest;
            registrationRequest = ServicesContext.optionalString(runningCommand, "host")
                    .map(registrationRequest::withHost)
                    .orElse(registrationRequest);
            return ServicesContext.optionalString(runningCommand, "id")
                    .map(registrationRequest::withId)
                    .orElse(registrationRequest);
        } catch (NumberFormatException none) {
            throw ExitException.badArguments("a port must have the form NAME=NUMBER: " + arguments.string("port"));
        } catch (IllegalArgumentException | ArithmeticException invalid) {
            throw ExitException.badArguments(String.valueOf(invalid.getMessage()));
        }
    }

    private static InstanceAttributes attributes(RunningCommand runningCommand) {
        return new InstanceAttributes(
                ServicesContext.optionalString(runningCommand, "zone").orElse(""),
                ServicesContext.optionalString(runningCommand, "version").orElse(""),
                new TreeSet<>(strings(runningCommand.arguments(), "tag")),
                ServiceCommands.parsePairs(strings(runningCommand.arguments(), "metadata"), "metadata"));
    }

    private static List<String> strings(ParsedArguments arguments, String flag) {
        return arguments.strings(flag).stream().map(ByteText::toUnicode).toList();
    }
}
