package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code endpoint health}: checks whether endpoints can serve a linearizable read and have no alarms. */
public final class EndpointHealthCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "endpoint health",
                "",
                "Checks the healthiness of endpoints specified in `--endpoints` flag",
                EndpointSelection.CLUSTER_FLAG);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        command.format();
        List<EndpointHealthResult> all = new ArrayList<>();
        for (String endpoint : EndpointSelection.endpoints(command)) {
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
            throw new ExitException(ExitCode.ERROR, "unhealthy cluster");
        }
    }

    private static EndpointHealthResult check(RunningCommand command, String endpoint) throws InterruptedException {
        try (Client client = EndpointSelection.clientFor(command, endpoint)) {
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
}
