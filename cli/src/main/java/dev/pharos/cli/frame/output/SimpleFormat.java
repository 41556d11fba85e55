package dev.pharos.cli.frame.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.cli.frame.output.ResponseFormat.ByteDisplay;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.function.Predicate;

/** {@code --write-out=simple}: short text, the default. */
final class SimpleFormat extends ResponseFormat {
    /** Which parts of a key-value pair to print. */
    enum Parts {
        KEYS_AND_VALUES,
        VALUES
    }

    private final ByteDisplay display;
    private final Parts parts;

    SimpleFormat(OutputBuffer buffer, ByteDisplay display, Parts parts) {
        super("simple", buffer);
        this.display = display;
        this.parts = parts;
    }

    private void pair(KeyValue pair) {
        if (parts == Parts.KEYS_AND_VALUES) {
            buffer.line(display(pair.getKey()));
        }
        buffer.line(display(pair.getValue()));
    }

    private String display(ByteString bytes) {
        String text = ByteText.of(bytes);
        return display == ByteDisplay.HEX ? EtcdNumberFormat.escapedBytes(text) : text;
    }

    @Override
    public void confirm(Message response, String text) {
        buffer.line(text);
    }

    @Override
    public void confirmClusterChange(Message response, String text) {
        buffer.line(text);
    }

    @Override
    public void range(RangeResponse response) {
        response.getKvsList().forEach(this::pair);
    }

    @Override
    public void put(PutResponse response) {
        buffer.line("OK");
        if (response.hasPrevKv()) {
            pair(response.getPrevKv());
        }
    }

    @Override
    public void deleted(DeleteRangeResponse response) {
        buffer.line(Long.toString(response.getDeleted()));
        response.getPrevKvsList().forEach(this::pair);
    }

    @Override
    public void txn(TxnResponse response) {
        buffer.line(response.getSucceeded() ? "SUCCESS" : "FAILURE");
        for (ResponseOp part : response.getResponsesList()) {
            buffer.line("");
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
        for (Event event : response.getEventsList()) {
            buffer.line(event.getType().name());
            if (event.hasPrevKv()) {
                pair(event.getPrevKv());
            }
            pair(event.getKv());
        }
    }

    @Override
    public void leaseGranted(LeaseGrantResponse response) {
        buffer.line(
                "lease " + EtcdNumberFormat.hex16(response.getID()) + " granted with TTL(" + response.getTTL() + "s)");
    }

    @Override
    public void leaseRenewed(LeaseKeepAliveResponse response) {
        buffer.line("lease " + EtcdNumberFormat.hex16(response.getID()) + " keepalived with TTL(" + response.getTTL()
                + ")");
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveResponse response, AttachedKeys keys) {
        String lease = "lease " + EtcdNumberFormat.hex16(response.getID());
        if (response.getGrantedTTL() == 0 && response.getTTL() == -1) {
            buffer.line(lease + " already expired");
            return;
        }
        buffer.print(
                lease + " granted with TTL(" + response.getGrantedTTL() + "s), remaining(" + response.getTTL() + "s)");
        if (keys == AttachedKeys.SHOWN) {
            List<String> attached =
                    response.getKeysList().stream().map(ByteText::of).toList();
            buffer.print(", attached keys([" + String.join(" ", attached) + "])");
        }
        buffer.line("");
    }

    @Override
    public void leases(LeaseLeasesResponse response) {
        buffer.line("found " + response.getLeasesCount() + " leases");
        response.getLeasesList().forEach(lease -> buffer.line(EtcdNumberFormat.hex16(lease.getID())));
    }

    @Override
    public void members(MemberListResponse response) {
        response.getMembersList().forEach(member -> buffer.line(String.join(", ", TableFormat.memberRow(member))));
    }

    @Override
    public void health(List<EndpointHealthResult> endpoints) {
        for (EndpointHealthResult health : endpoints) {
            if (health.isHealthy()) {
                String took = ByteTextDuration.format(health.took());
                buffer.line(health.endpoint() + " is healthy: successfully committed proposal: took = " + took);
            }
        }
    }

    @Override
    public void statuses(List<EndpointResponse<StatusResponse>> endpoints) {
        endpoints.forEach(endpoint -> buffer.line(String.join(", ", TableFormat.statusRow(endpoint))));
    }

    @Override
    public void hashes(List<EndpointResponse<HashKVResponse>> endpoints) {
        endpoints.forEach(endpoint -> buffer.line(String.join(", ", TableFormat.hashRow(endpoint))));
    }

    @Override
    public void alarms(AlarmResponse response) {
        for (AlarmMember alarm : response.getAlarmsList()) {
            String member = EtcdNumberFormat.unsigned(alarm.getMemberID());
            buffer.line("memberID:" + member + " alarm:" + alarm.getAlarm().name());
        }
    }

    @Override
    public void authStatus(AuthStatusResponse response) {
        buffer.line("Authentication Status: " + response.getEnabled());
        buffer.line("AuthRevision: " + EtcdNumberFormat.unsigned(response.getAuthRevision()));
    }

    @Override
    public void user(String user, AuthUserGetResponse response) {
        buffer.line("User: " + user);
        buffer.print("Roles:");
        response.getRolesList().asByteStringList().forEach(role -> buffer.print(" " + ByteText.of(role)));
        buffer.line("");
    }

    @Override
    public void users(AuthUserListResponse response) {
        response.getUsersList().asByteStringList().forEach(user -> buffer.line(ByteText.of(user)));
    }

    @Override
    public void role(String role, AuthRoleGetResponse response) {
        buffer.line("Role " + role);
        boolean isRoot = role.equals("root") && response.getPermCount() == 0;
        buffer.line("KV Read:");
        permissions(isRoot, response, type -> type != Permission.Type.WRITE);
        buffer.line("KV Write:");
        permissions(isRoot, response, type -> type != Permission.Type.READ);
    }

    private void permissions(boolean isRoot, AuthRoleGetResponse response, Predicate<Permission.Type> filter) {
        if (isRoot) {
            buffer.line("\t[, <open ended>");
        }
        for (Permission permission : response.getPermList()) {
            if (filter.test(permission.getPermType())) {
                buffer.line("\t" + rangeText(permission));
            }
        }
    }

    /** Prints the key of the permission itself: that of the role root is empty, which {@link KeyRange} would change. */
    private static String rangeText(Permission permission) {
        KeyRange range = KeyRange.from(permission.getKey(), permission.getRangeEnd());
        String key = ByteText.of(permission.getKey());
        if (range.isSingle()) {
            return key;
        }
        String end = range.isOpenEnded()
                ? "<open ended>"
                : ByteText.of(range.rangeEnd().toByteArray()) + ")";
        boolean isPrefix = !key.isEmpty() && KeyRange.prefixEnd(range.key()).equals(range.rangeEnd());
        return "[" + key + ", " + end + (isPrefix ? " (prefix " + key + ")" : "");
    }

    @Override
    public void roles(AuthRoleListResponse response) {
        response.getRolesList().asByteStringList().forEach(role -> buffer.line(ByteText.of(role)));
    }
}
