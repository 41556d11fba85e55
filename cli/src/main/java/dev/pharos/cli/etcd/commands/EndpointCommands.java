package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.DefragmentRequest;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The commands that call endpoints one after the other: those that begin with {@code endpoint}, {@code defrag} and
 * {@code move-leader}.
 */
public final class EndpointCommands {
    private static final Flag CLUSTER_FLAG = Flag.bool("cluster", "use all endpoints from the cluster member list");

    private EndpointCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of(
                        "endpoint health",
                        "",
                        "Checks the healthiness of endpoints specified in `--endpoints` flag",
                        EndpointCommands::health,
                        CLUSTER_FLAG),
                Command.of(
                        "endpoint status",
                        "",
                        "Prints out the status of endpoints specified in `--endpoints` flag",
                        EndpointCommands::status,
                        CLUSTER_FLAG),
                Command.of(
                        "endpoint hashkv",
                        "",
                        "Prints the KV history hash for each endpoint in --endpoints",
                        EndpointCommands::hashKv,
                        CLUSTER_FLAG,
                        Flag.integer("rev", "0", "maximum revision to hash (default: latest revision)")),
                Command.of(
                        "defrag",
                        "",
                        "Defragments the storage of the etcd members with given endpoints",
                        EndpointCommands::defragment,
                        CLUSTER_FLAG),
                Command.of(
                        "move-leader",
                        "<memberID>",
                        "Transfers leadership to another etcd cluster member.",
                        EndpointCommands::moveLeader));
    }

    /** {@code endpoint health}: checks whether endpoints can serve a linearizable read and have no alarms. */
    private static void health(RunningCommand command) throws InterruptedException {
        command.format();
        List<EndpointHealthResult> all = new ArrayList<>();
        for (String endpoint : endpoints(command)) {
            all.add(check(command, endpoint));
        }
        boolean isSimple = command.format().name().equals("simple");
        command.format().health(all);
        for (EndpointHealthResult health : all) {
            if (isSimple && health.error().isPresent()) {
                String why = health.error().get();
                command.printDiagnostic(health.endpoint() + " is unhealthy: failed to commit proposal: " + why);
            }
        }
        if (!all.stream().allMatch(EndpointHealthResult::isHealthy)) {
            throw ExitException.error("unhealthy cluster");
        }
    }

    private static EndpointHealthResult check(RunningCommand command, String endpoint) throws InterruptedException {
        try (Client client = clientFor(command, endpoint)) {
            long start = System.nanoTime();
            Optional<String> error = readError(command, client);
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            return new EndpointHealthResult(endpoint, took, error.isPresent() ? error : alarmError(command, client));
        }
    }

    /** Why a read fails; empty if it succeeds or lacks permission, because that also took a working quorum. */
    private static Optional<String> readError(RunningCommand command, Client client) throws InterruptedException {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(ByteText.byteString("health")).build();
        try {
            Futures.getResponse(client.rpc().kv().range(request, command.timeout()));
            return Optional.empty();
        } catch (CallFailedException failure) {
            if (failure.is(EtcdError.PERMISSION_DENIED)) {
                return Optional.empty();
            }
            command.printHint(failure, "endpoint health");
            return Optional.of(ErrorText.of(failure));
        }
    }

    private static Optional<String> alarmError(RunningCommand command, Client client) throws InterruptedException {
        try {
            AlarmResponse response = Futures.getResponse(
                    client.rpc().maintenance().alarm(AlarmRequest.getDefaultInstance(), command.timeout()));
            if (response.getAlarmsCount() == 0) {
                return Optional.empty();
            }
            StringBuilder text = new StringBuilder("Active Alarm(s): ");
            for (AlarmMember alarm : response.getAlarmsList()) {
                text.append(alarm.getAlarm().name()).append(' ');
            }
            return Optional.of(text.toString());
        } catch (CallFailedException failure) {
            return Optional.of("Unable to fetch the alarm list");
        }
    }

    /** {@code endpoint status}: prints version, size, leader and Raft progress of endpoints. */
    private static void status(RunningCommand command) throws InterruptedException {
        command.format();
        StatusRequest request = StatusRequest.getDefaultInstance();
        List<EndpointResponse<StatusResponse>> responses = new ArrayList<>();
        boolean failed = false;
        for (String endpoint : endpoints(command)) {
            try (Client client = clientFor(command, endpoint)) {
                responses.add(new EndpointResponse<>(
                        endpoint, Futures.getResponse(client.rpc().maintenance().status(request, command.timeout()))));
            } catch (CallFailedException failure) {
                failed = true;
                command.printHint(failure, "endpoint status");
                String why = ErrorText.of(failure);
                command.printDiagnostic("Failed to get the status of endpoint " + endpoint + " (" + why + ")");
            }
        }
        command.format().statuses(responses);
        if (failed) {
            throw ExitException.silent(ExitCode.ERROR.number());
        }
    }

    /** {@code endpoint hashkv}: prints the hash of the key-value history of each endpoint. */
    private static void hashKv(RunningCommand command) throws InterruptedException {
        command.format();
        HashKVRequest request = HashKVRequest.newBuilder()
                .setRevision(command.arguments().integer("rev"))
                .build();
        List<EndpointResponse<HashKVResponse>> responses = new ArrayList<>();
        String failed = "";
        for (String endpoint : endpoints(command)) {
            try (Client client = clientFor(command, endpoint)) {
                responses.add(new EndpointResponse<>(
                        endpoint, Futures.getResponse(client.rpc().maintenance().hashKv(request, command.timeout()))));
            } catch (CallFailedException failure) {
                failed = ErrorText.of(failure);
                command.printHint(failure, "endpoint hashkv");
                command.printDiagnostic("Failed to get the hash of endpoint " + endpoint + " (" + failed + ")");
            }
        }
        command.format().hashes(responses);
        if (!failed.isEmpty()) {
            throw ExitException.error(failed);
        }
    }

    /** {@code defrag}: defragments the storage of members, one after the other. */
    private static void defragment(RunningCommand command) throws InterruptedException {
        command.format();
        boolean failed = false;
        for (String endpoint : endpoints(command)) {
            long start = System.nanoTime();
            try (Client client = clientFor(command, endpoint)) {
                Futures.getResponse(client.rpc()
                        .maintenance()
                        .defragment(DefragmentRequest.getDefaultInstance(), command.timeout()));
                command.out()
                        .line("Finished defragmenting etcd member[" + endpoint + "]. took " + since(start))
                        .flush();
            } catch (CallFailedException failure) {
                failed = true;
                String why = ErrorText.of(failure);
                command.printDiagnostic(
                        "Failed to defragment etcd member[" + endpoint + "]. took " + since(start) + ". (" + why + ")");
            }
        }
        if (failed) {
            throw ExitException.silent(ExitCode.ERROR.number());
        }
    }

    private static String since(long start) {
        return ByteTextDuration.format(Duration.ofNanos(System.nanoTime() - start));
    }

    /** {@code move-leader}: transfers leadership to another member. */
    private static void moveLeader(RunningCommand command) throws InterruptedException {
        long target = memberId(command.onlyArgument("move-leader command needs 1 argument"));
        command.format();
        List<String> endpoints = command.endpoints();
        for (String endpoint : endpoints) {
            try (Client client = clientFor(command, endpoint)) {
                StatusResponse status = command.await(
                        client.rpc().maintenance().status(StatusRequest.getDefaultInstance(), command.timeout()));
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    MoveLeaderRequest request =
                            MoveLeaderRequest.newBuilder().setTargetID(target).build();
                    MoveLeaderResponse response =
                            command.await(client.rpc().maintenance().moveLeader(request, command.timeout()));
                    String text = "Leadership transferred from " + EtcdNumberFormat.hex(status.getLeader()) + " to "
                            + EtcdNumberFormat.hex(target);
                    command.format().confirmClusterChange(response, text);
                    return;
                }
            }
        }
        throw ExitException.badArguments("no leader endpoint given at [" + String.join(" ", endpoints) + "]");
    }

    private static long memberId(String digits) {
        try {
            return GoNumberParser.parseUint(digits, 16);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments(String.valueOf(wrong.getMessage()));
        }
    }

    /** The configured endpoints, or with {@code --cluster} the client URLs of all members. */
    private static List<String> endpoints(RunningCommand command) throws InterruptedException {
        if (!command.arguments().isTrue("cluster")) {
            return command.endpoints();
        }
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        MemberListResponse response = command.await(command.rpc().cluster().list(request, command.timeout()));
        return response.getMembersList().stream()
                .flatMap(member -> member.getClientURLsList().asByteStringList().stream())
                .map(ByteText::of)
                .toList();
    }

    /** A client for a single endpoint. It is closed with the client of the command at the latest. */
    private static Client clientFor(RunningCommand command, String endpoint) throws InterruptedException {
        try {
            return command.client().forEndpoint(Endpoint.parse(endpoint));
        } catch (IllegalArgumentException unusable) {
            throw ExitException.badArguments(String.valueOf(unusable.getMessage()));
        }
    }
}
