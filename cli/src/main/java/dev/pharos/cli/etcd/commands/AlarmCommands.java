package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;

/** The commands that begin with {@code alarm}. */
public final class AlarmCommands {

    private AlarmCommands() {}

    /** {@code alarm disarm}: ends all alarms. */
    public static Command disarm() {
        return Command.of(new CommandSyntax("alarm disarm", "", "Disarms all alarms"), AlarmCommands::disarm);
    }

    private static void disarm(RunningCommand command) throws InterruptedException {
        if (!command.positional().isEmpty()) {
            throw ExitException.badArguments("alarm disarm command accepts no arguments");
        }
        AlarmResponse raised = send(command, AlarmRequest.getDefaultInstance());
        AlarmResponse.Builder ended = AlarmResponse.newBuilder();
        for (AlarmMember alarm : raised.getAlarmsList()) {
            AlarmRequest request = AlarmRequest.newBuilder()
                    .setAction(AlarmAction.DEACTIVATE)
                    .setMemberID(alarm.getMemberID())
                    .setAlarm(alarm.getAlarm())
                    .build();
            ended.addAllAlarms(send(command, request).getAlarmsList());
        }
        command.format().alarms(ended.build());
    }

    private static AlarmResponse send(RunningCommand command, AlarmRequest request) throws InterruptedException {
        return command.await(command.client().rpc().maintenance().alarm(request, command.timeout()));
    }

    /** {@code alarm list}: prints all alarms. */
    public static Command list() {
        return Command.of(new CommandSyntax("alarm list", "", "Lists all alarms"), AlarmCommands::list);
    }

    private static void list(RunningCommand command) throws InterruptedException {
        if (!command.positional().isEmpty()) {
            throw ExitException.badArguments("alarm list command accepts no arguments");
        }
        command.format()
                .alarms(command.await(command.client()
                        .rpc()
                        .maintenance()
                        .alarm(AlarmRequest.getDefaultInstance(), command.timeout())));
    }
}
