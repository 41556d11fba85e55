package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.apply.CommandExecutor.CommandContext;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.pharos.wire.proto.membershippb.DowngradeInfoSetRequest;
import java.util.Optional;

/** Applies alarms, published member attributes, the cluster version and downgrades. */
final class ClusterCommands {
    private final ClusterStateStore cluster;
    private final AlarmStore alarms;

    ClusterCommands(ClusterStateStore cluster, AlarmStore alarms) {
        this.cluster = cluster;
        this.alarms = alarms;
    }

    /** Returns the result, or empty if the request is of another kind. */
    Optional<AppliedResult> execute(InternalRaftRequest request, CommandContext command) {
        if (request.hasAlarm()) {
            return Optional.of(alarm(request.getAlarm(), command));
        }
        if (request.hasClusterMemberAttrSet()) {
            ClusterMemberAttrSetRequest attributes = request.getClusterMemberAttrSet();
            cluster.publish(
                    attributes.getMemberID(),
                    attributes.getMemberAttributes().getName(),
                    attributes.getMemberAttributes().getClientUrlsList());
            return Optional.of(AppliedResult.EMPTY);
        }
        if (request.hasClusterVersionSet()) {
            cluster.setVersion(request.getClusterVersionSet().getVer());
            return Optional.of(AppliedResult.EMPTY);
        }
        if (request.hasDowngradeInfoSet()) {
            DowngradeInfoSetRequest downgrade = request.getDowngradeInfoSet();
            cluster.setDowngrade(
                    downgrade.getEnabled() ? DowngradeTarget.ofVersion(downgrade.getVer()) : DowngradeTarget.NONE);
            return Optional.of(AppliedResult.EMPTY);
        }
        return Optional.empty();
    }

    private AppliedResult alarm(AlarmRequest request, CommandContext command) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(command.header());
        switch (request.getAction()) {
            case GET -> response.addAllAlarms(alarms.list(request.getAlarm()));
            case ACTIVATE ->
                alarmOf(request).ifPresent(alarm -> {
                    alarms.raise(alarm);
                    response.addAlarms(alarm.toMessage());
                });
            case DEACTIVATE ->
                alarmOf(request).filter(alarms::clear).ifPresent(alarm -> response.addAlarms(alarm.toMessage()));
            case UNRECOGNIZED -> {}
        }
        return AppliedResult.of(response.build());
    }

    private static Optional<Alarm> alarmOf(AlarmRequest request) {
        return switch (request.getAlarm()) {
            case NOSPACE -> Optional.of(new Alarm(request.getMemberID(), Kind.NOSPACE));
            case CORRUPT -> Optional.of(new Alarm(request.getMemberID(), Kind.CORRUPT));
            case NONE, UNRECOGNIZED -> Optional.empty();
        };
    }
}
