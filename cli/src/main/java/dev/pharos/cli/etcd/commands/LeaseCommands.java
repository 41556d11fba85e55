package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.KeyFormat.AttachedKeys;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import java.time.Duration;
import java.util.List;

/** The commands that begin with {@code lease}. */
public final class LeaseCommands {
    /** For the first renewal, before the TTL of the lease is known. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(10);

    private LeaseCommands() {}

    /** {@code lease grant}: creates a lease. */
    public static Command grant() {
        return Command.of(new CommandSyntax("lease grant", "<ttl>", "Creates leases"), LeaseCommands::grant);
    }

    private static void grant(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.size() != 1) {
            throw ExitException.badArguments("lease grant command needs TTL argument");
        }
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(LeaseArguments.ttlSeconds(positional.get(0)))
                .build();
        try {
            command.format()
                    .leaseGranted(
                            Futures.getResponse(command.client().rpc().leases().grant(request, command.timeout())));
        } catch (CallFailedException failure) {
            throw new ExitException(ExitCode.ERROR, "failed to grant lease (" + ErrorText.of(failure) + ")");
        }
    }

    /** {@code lease list}: prints all leases. */
    public static Command list() {
        return Command.of(new CommandSyntax("lease list", "", "List all active leases"), LeaseCommands::list);
    }

    private static void list(RunningCommand command) throws InterruptedException {
        try {
            command.format()
                    .leases(Futures.getResponse(command.client().rpc().leases().list(command.unlimited())));
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.BAD_CONNECTION, failure);
        }
    }

    /** {@code lease revoke}: revokes a lease, which deletes its keys. */
    public static Command revoke() {
        return Command.of(new CommandSyntax("lease revoke", "<leaseID>", "Revokes leases"), LeaseCommands::revoke);
    }

    private static void revoke(RunningCommand command) throws InterruptedException {
        long lease = LeaseArguments.leaseId(command.positional(), "lease revoke command needs 1 argument");
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(lease).build();
        try {
            command.format()
                    .leaseRevoked(
                            lease,
                            Futures.getResponse(command.client().rpc().leases().revoke(request, command.timeout())));
        } catch (CallFailedException failure) {
            throw new ExitException(ExitCode.ERROR, "failed to revoke lease (" + ErrorText.of(failure) + ")");
        }
    }

    /** {@code lease timetolive}: prints the remaining time of a lease. */
    public static Command timeToLive() {
        return Command.of(
                new CommandSyntax(
                        "lease timetolive",
                        "<leaseID>",
                        "Get lease information",
                        Flag.bool("keys", "Get keys attached to this lease")),
                LeaseCommands::timeToLive);
    }

    private static void timeToLive(RunningCommand command) throws InterruptedException {
        long lease =
                LeaseArguments.leaseId(command.positional(), "lease timetolive command needs lease ID as argument");
        boolean keys = command.arguments().isTrue("keys");
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build();
        try {
            command.format()
                    .leaseTimeToLive(
                            Futures.getResponse(
                                    command.client().rpc().leases().timeToLive(request, command.unlimited())),
                            keys ? AttachedKeys.SHOWN : AttachedKeys.OMITTED);
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.BAD_CONNECTION, failure);
        }
    }

    /** {@code lease keep-alive}: renews a lease once, or until it ends. */
    public static Command keepAlive() {
        return Command.of(
                new CommandSyntax(
                        "lease keep-alive",
                        "<leaseID>",
                        "Keeps leases alive (renew)",
                        Flag.bool("once", "Resets the keep-alive time to its original value and exits immediately")),
                LeaseCommands::keepAlive);
    }

    private static void keepAlive(RunningCommand command) throws InterruptedException {
        long lease =
                LeaseArguments.leaseId(command.positional(), "lease keep-alive command needs lease ID as argument");
        if (command.arguments().isTrue("once")) {
            renewOnce(command, lease);
        } else {
            keepAlive(command, lease);
        }
    }

    private static void renewOnce(RunningCommand command, long lease) throws InterruptedException {
        try {
            LeaseKeepAliveResponse response = renew(command, lease, command.unlimited());
            if (response.getTTL() == 0) {
                throw new ExitException(ExitCode.BAD_CONNECTION, EtcdError.LEASE_NOT_FOUND.message());
            }
            command.format().leaseRenewed(response);
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.BAD_CONNECTION, failure);
        }
    }

    private static void keepAlive(RunningCommand command, long lease) throws InterruptedException {
        try {
            LeaseKeepAliveResponse response = renew(command, lease, FIRST_TIMEOUT);
            while (response.getTTL() > 0) {
                command.format().leaseRenewed(response);
                command.out().flush();
                Duration third = Duration.ofSeconds(response.getTTL()).dividedBy(3);
                Thread.sleep(third.toMillis());
                response = renew(command, lease, third.multipliedBy(2));
            }
        } catch (CallFailedException over) {
            // No renewal within the TTL: the lease has expired or is about to, so the same message applies.
            command.out().flush();
        }
        command.out().line("lease " + EtcdNumberFormat.hex16(lease) + " expired or revoked.");
    }

    private static LeaseKeepAliveResponse renew(RunningCommand command, long lease, Duration timeout)
            throws InterruptedException {
        return Futures.getResponse(command.client().rpc().leases().renew(lease, timeout));
    }

    /** Parses the arguments of lease commands. */
    private static final class LeaseArguments {
        /**
         * The lease id in the only argument.
         *
         * @throws ExitException if it isn't a lease id; with this message if there isn't exactly one argument
         */
        static long leaseId(List<String> positional, String message) {
            if (positional.size() != 1) {
                throw ExitException.badArguments(message);
            }
            try {
                return GoNumberParser.parseInt(positional.get(0), 16);
            } catch (IllegalArgumentException wrong) {
                throw ExitException.badArguments("bad lease ID arg (" + wrong.getMessage() + "), expecting ID in Hex");
            }
        }

        /** @throws ExitException if the TTL isn't a number */
        static long ttlSeconds(String word) {
            try {
                return GoNumberParser.parseInt(word, 10);
            } catch (IllegalArgumentException wrong) {
                throw ExitException.badArguments("bad TTL (" + wrong.getMessage() + ")");
            }
        }
    }
}
