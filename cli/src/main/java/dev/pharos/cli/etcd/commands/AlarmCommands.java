package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import java.util.List;

/** The commands that begin with {@code alarm}. */
public final class AlarmCommands {
    private AlarmCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of("alarm disarm", "", "Disarms all alarms", AlarmCommands::disarm),
                Command.of("alarm list", "", "Lists all alarms", AlarmCommands::list));
    }

    private static void disarm(RunningCommand command) throws InterruptedException {
        command.positional(0, "alarm disarm command accepts no arguments");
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
        return command.await(command.rpc().maintenance().alarm(request, command.timeout()));
    }

    private static void list(RunningCommand command) throws InterruptedException {
        command.positional(0, "alarm list command accepts no arguments");
        command.format().alarms(send(command, AlarmRequest.getDefaultInstance()));
    }
}
