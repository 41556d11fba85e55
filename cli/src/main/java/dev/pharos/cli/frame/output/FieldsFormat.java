package dev.pharos.cli.frame.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.cli.frame.output.ResponseFormat.ByteDisplay;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.List;

/** {@code --write-out=fields}: one line for each field of a response, with name and value. */
final class FieldsFormat extends ResponseFormat {
    private final ByteDisplay display;

    FieldsFormat(OutputBuffer buffer, ByteDisplay display) {
        super("fields", buffer);
        this.display = display;
    }

    private void field(String name, String value) {
        buffer.line("\"" + name + "\" : " + value);
    }

    private void field(String name, long value) {
        field(name, Long.toString(value));
    }

    private void id(String name, long id) {
        field(name, display == ByteDisplay.HEX ? EtcdNumberFormat.hex(id) : EtcdNumberFormat.unsigned(id));
    }

    private void lease(String name, long id) {
        field(name, display == ByteDisplay.HEX ? EtcdNumberFormat.hex16(id) : Long.toString(id));
    }

    private static String quoted(ByteString bytes) {
        return GoStringLiterals.quote(ByteText.of(bytes));
    }

    /** Only responses about keys have a revision. */
    private void header(ResponseHeader header) {
        id("ClusterID", header.getClusterId());
        id("MemberID", header.getMemberId());
        if (header.getRevision() > 0) {
            field("Revision", header.getRevision());
        }
        field("RaftTerm", EtcdNumberFormat.unsigned(header.getRaftTerm()));
    }

    private void pair(String prefix, KeyValue pair) {
        field(prefix + "Key", quoted(pair.getKey()));
        field(prefix + "CreateRevision", pair.getCreateRevision());
        field(prefix + "ModRevision", pair.getModRevision());
        field(prefix + "Version", pair.getVersion());
        field(prefix + "Value", quoted(pair.getValue()));
        lease(prefix + "Lease", pair.getLease());
    }

    @Override
    public void confirm(Message response, String text) {
        header((ResponseHeader)
                response.getField(response.getDescriptorForType().findFieldByName("header")));
    }

    @Override
    public void range(RangeResponse response) {
        header(response.getHeader());
        response.getKvsList().forEach(pair -> pair("", pair));
        field("More", Boolean.toString(response.getMore()));
        field("Count", response.getCount());
    }

    @Override
    public void put(PutResponse response) {
        header(response.getHeader());
        if (response.hasPrevKv()) {
            pair("Prev", response.getPrevKv());
        }
    }

    @Override
    public void deleted(DeleteRangeResponse response) {
        header(response.getHeader());
        field("Deleted", response.getDeleted());
        response.getPrevKvsList().forEach(pair -> pair("Prev", pair));
    }

    @Override
    public void txn(TxnResponse response) {
        header(response.getHeader());
        field("Succeeded", Boolean.toString(response.getSucceeded()));
        for (ResponseOp part : response.getResponsesList()) {
            switch (part.getResponseCase()) {
                case RESPONSE_RANGE -> range(part.getResponseRange());
                case RESPONSE_PUT -> put(part.getResponsePut());
                case RESPONSE_DELETE_RANGE -> deleted(part.getResponseDeleteRange());
                case RESPONSE_TXN -> txn(part.getResponseTxn());
                case RESPONSE_NOT_SET -> {}
            }
        }
    }

    @Override
    public void watch(WatchResponse response) {
        header(response.getHeader());
        for (Event event : response.getEventsList()) {
            field("Type", event.getType().name());
            if (event.hasPrevKv()) {
                pair("Prev", event.getPrevKv());
            }
            pair("", event.getKv());
        }
    }

    @Override
    public void leaseGranted(LeaseGrantResponse response) {
        header(response.getHeader());
        lease("ID", response.getID());
        field("TTL", response.getTTL());
    }

    @Override
    public void leaseRenewed(LeaseKeepAliveResponse response) {
        header(response.getHeader());
        lease("ID", response.getID());
        field("TTL", response.getTTL());
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveResponse response, AttachedKeys keys) {
        header(response.getHeader());
        lease("ID", response.getID());
        field("TTL", response.getTTL());
        field("GrantedTTL", response.getGrantedTTL());
        response.getKeysList().forEach(key -> field("Key", quoted(key)));
    }

    @Override
    public void leases(LeaseLeasesResponse response) {
        header(response.getHeader());
        response.getLeasesList().forEach(lease -> lease("ID", lease.getID()));
    }

    @Override
    public void members(MemberListResponse response) {
        header(response.getHeader());
        for (Member member : response.getMembersList()) {
            id("ID", member.getID());
            field("Name", quoted(member.getNameBytes()));
            member.getPeerURLsList().asByteStringList().forEach(url -> field("PeerURL", quoted(url)));
            member.getClientURLsList().asByteStringList().forEach(url -> field("ClientURL", quoted(url)));
            field("IsLearner", Boolean.toString(member.getIsLearner()));
            buffer.line("");
        }
    }

    @Override
    public void health(List<EndpointHealthResult> endpoints) {
        for (EndpointHealthResult health : endpoints) {
            field("Endpoint", GoStringLiterals.quote(health.endpoint()));
            field("Health", Boolean.toString(health.isHealthy()));
            field("Took", ByteTextDuration.format(health.took()));
            field("Error", health.error().orElse(""));
            buffer.line("");
        }
    }

    @Override
    public void statuses(List<EndpointResponse<StatusResponse>> endpoints) {
        for (EndpointResponse<StatusResponse> endpoint : endpoints) {
            StatusResponse status = endpoint.response();
            header(status.getHeader());
            field("Version", quoted(status.getVersionBytes()));
            field("StorageVersion", quoted(status.getStorageVersionBytes()));
            field("DBSize", status.getDbSize());
            field("DBSizeInUse", status.getDbSizeInUse());
            field("DBSizeQuota", status.getDbSizeQuota());
            id("Leader", status.getLeader());
            field("IsLearner", Boolean.toString(status.getIsLearner()));
            field("RaftIndex", EtcdNumberFormat.unsigned(status.getRaftIndex()));
            field("RaftTerm", EtcdNumberFormat.unsigned(status.getRaftTerm()));
            field("RaftAppliedIndex", EtcdNumberFormat.unsigned(status.getRaftAppliedIndex()));
            field("Errors", "[" + TableFormat.joined(status.getErrorsList().asByteStringList(), " ") + "]");
            field("Endpoint", GoStringLiterals.quote(endpoint.endpoint()));
            field("DowngradeTargetVersion", quoted(status.getDowngradeInfo().getTargetVersionBytes()));
            field("DowngradeEnabled", Boolean.toString(status.getDowngradeInfo().getEnabled()));
            buffer.line("");
        }
    }

    @Override
    public void hashes(List<EndpointResponse<HashKVResponse>> endpoints) {
        for (EndpointResponse<HashKVResponse> endpoint : endpoints) {
            header(endpoint.response().getHeader());
            field("Endpoint", GoStringLiterals.quote(endpoint.endpoint()));
            field("Hash", Integer.toUnsignedLong(endpoint.response().getHash()));
            field("HashRevision", endpoint.response().getHashRevision());
            buffer.line("");
        }
    }

    @Override
    public void alarms(AlarmResponse response) {
        header(response.getHeader());
        for (AlarmMember alarm : response.getAlarmsList()) {
            id("MemberID", alarm.getMemberID());
            field("AlarmType", alarm.getAlarm().name());
            buffer.line("");
        }
    }

    @Override
    public void role(String role, AuthRoleGetResponse response) {
        header(response.getHeader());
        for (Permission permission : response.getPermList()) {
            field("PermType", " " + permission.getPermType().name());
            field("Key", quoted(permission.getKey()));
            field("RangeEnd", quoted(permission.getRangeEnd()));
        }
    }

    @Override
    public void roles(AuthRoleListResponse response) {
        header(response.getHeader());
        buffer.print("\"Roles\" :");
        response.getRolesList().asByteStringList().forEach(role -> buffer.print(" " + quoted(role)));
        buffer.line("");
    }
}
