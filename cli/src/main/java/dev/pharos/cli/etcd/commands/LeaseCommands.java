package dev.pharos.cli.etcd.commands;

import com.google.protobuf.Message;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.ResponseFormat.AttachedKeys;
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

    public static List<Command> all() {
        return List.of(
                Command.of("lease grant", "<ttl>", "Creates leases", LeaseCommands::grant),
                Command.of("lease list", "", "List all active leases", LeaseCommands::list),
                Command.of("lease revoke", "<leaseID>", "Revokes leases", LeaseCommands::revoke),
                Command.of(
                        "lease timetolive",
                        "<leaseID>",
                        "Get lease information",
                        LeaseCommands::timeToLive,
                        Flag.bool("keys", "Get keys attached to this lease")),
                Command.of(
                        "lease keep-alive",
                        "<leaseID>",
                        "Keeps leases alive (renew)",
                        LeaseCommands::keepAlive,
                        Flag.bool("once", "Resets the keep-alive time to its original value and exits immediately")));
    }

    private static void grant(RunningCommand command) throws InterruptedException {
        long ttl = ttlSeconds(command.onlyArgument("lease grant command needs TTL argument"));
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttl).build();
        try {
            command.format()
                    .leaseGranted(Futures.getResponse(command.rpc().leases().grant(request, command.timeout())));
        } catch (CallFailedException failure) {
            throw ExitException.error("failed to grant lease (" + ErrorText.of(failure) + ")");
        }
    }

    private static void list(RunningCommand command) throws InterruptedException {
        try {
            command.format().leases(Futures.getResponse(command.rpc().leases().list(command.unlimited())));
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.BAD_CONNECTION, failure);
        }
    }

    private static void revoke(RunningCommand command) throws InterruptedException {
        long lease = leaseId(command.onlyArgument("lease revoke command needs 1 argument"));
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(lease).build();
        try {
            Message response = Futures.getResponse(command.rpc().leases().revoke(request, command.timeout()));
            command.format().confirm(response, "lease " + EtcdNumberFormat.hex16(lease) + " revoked");
        } catch (CallFailedException failure) {
            throw ExitException.error("failed to revoke lease (" + ErrorText.of(failure) + ")");
        }
    }

    private static void timeToLive(RunningCommand command) throws InterruptedException {
        long lease = leaseId(command.onlyArgument("lease timetolive command needs lease ID as argument"));
        boolean keys = command.arguments().isTrue("keys");
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build();
        try {
            command.format()
                    .leaseTimeToLive(
                            Futures.getResponse(command.rpc().leases().timeToLive(request, command.unlimited())),
                            keys ? AttachedKeys.SHOWN : AttachedKeys.OMITTED);
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.BAD_CONNECTION, failure);
        }
    }

    /** {@code lease keep-alive}: renews a lease once, or until it ends. */
    private static void keepAlive(RunningCommand command) throws InterruptedException {
        long lease = leaseId(command.onlyArgument("lease keep-alive command needs lease ID as argument"));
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
        return Futures.getResponse(command.rpc().leases().renew(lease, timeout));
    }

    private static long leaseId(String word) {
        try {
            return GoNumberParser.parseInt(word, 16);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments("bad lease ID arg (" + wrong.getMessage() + "), expecting ID in Hex");
        }
    }

    /** @throws ExitException if the TTL isn't a number */
    private static long ttlSeconds(String word) {
        try {
            return GoNumberParser.parseInt(word, 10);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments("bad TTL (" + wrong.getMessage() + ")");
        }
    }
}
