package dev.pharos.cli.frame.output;

import com.google.protobuf.Message;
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
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An output format of {@code --write-out}. By default, a response goes to {@link #message}, so a format that treats all
 * protobuf messages alike needs little else. As in etcd's tool, not every format supports every response: the methods
 * then throw {@link UnsupportedFormatException}.
 */
public abstract class ResponseFormat {
    final OutputBuffer buffer;
    private final String name;

    ResponseFormat(String name, OutputBuffer buffer) {
        this.name = name;
        this.buffer = buffer;
    }

    public static Optional<ResponseFormat> named(String name, OutputBuffer buffer, ByteDisplay display) {
        return switch (name) {
            case "simple" -> Optional.of(new SimpleFormat(buffer, display, SimpleFormat.Parts.KEYS_AND_VALUES));
            case "json" -> Optional.of(new JsonFormat(buffer, display));
            case "fields" -> Optional.of(new FieldsFormat(buffer, display));
            case "table" -> Optional.of(new TableFormat(buffer));
            case "protobuf" -> Optional.of(new ProtobufFormat(buffer));
            default -> Optional.empty();
        };
    }

    /** The simple format without keys. */
    public static ResponseFormat valuesOnly(OutputBuffer buffer, ByteDisplay display) {
        return new SimpleFormat(buffer, display, SimpleFormat.Parts.VALUES);
    }

    /** The name for {@code --write-out}. */
    public final String name() {
        return name;
    }

    /** Prints a response for which the format has no method of its own. */
    void message(Message response) {
        throw new UnsupportedFormatException(name);
    }

    /**
     * Prints the response to a change of a lease, a user or a role, which has nothing but a header.
     *
     * @param text what the simple format prints instead
     */
    public void confirm(Message response, String text) {
        message(response);
    }

    /** Like {@link #confirm}, for a change of the members, the leader or the version of the cluster. */
    public void confirmClusterChange(Message response, String text) {
        message(response);
    }

    public void range(RangeResponse response) {
        message(response);
    }

    public void put(PutResponse response) {
        message(response);
    }

    public void deleted(DeleteRangeResponse response) {
        message(response);
    }

    public void txn(TxnResponse response) {
        message(response);
    }

    public void watch(WatchResponse response) {
        message(response);
    }

    public void leases(LeaseLeasesResponse response) {
        message(response);
    }

    public void members(MemberListResponse response) {
        message(response);
    }

    public void alarms(AlarmResponse response) {
        message(response);
    }

    public void authStatus(AuthStatusResponse response) {
        message(response);
    }

    public void user(String user, AuthUserGetResponse response) {
        message(response);
    }

    public void users(AuthUserListResponse response) {
        message(response);
    }

    public void role(String role, AuthRoleGetResponse response) {
        message(response);
    }

    public void roles(AuthRoleListResponse response) {
        message(response);
    }

    public void leaseGranted(LeaseGrantResponse response) {
        throw new UnsupportedFormatException(name);
    }

    public void leaseRenewed(LeaseKeepAliveResponse response) {
        throw new UnsupportedFormatException(name);
    }

    public void leaseTimeToLive(LeaseTimeToLiveResponse response, AttachedKeys keys) {
        throw new UnsupportedFormatException(name);
    }

    public void health(List<EndpointHealthResult> endpoints) {
        throw new UnsupportedFormatException(name);
    }

    public void statuses(List<EndpointResponse<StatusResponse>> endpoints) {
        throw new UnsupportedFormatException(name);
    }

    public void hashes(List<EndpointResponse<HashKVResponse>> endpoints) {
        throw new UnsupportedFormatException(name);
    }

    /** The notation for keys, values and ids, as chosen by {@code --hex}. */
    public enum ByteDisplay {
        PLAIN,
        HEX
    }

    /**
     * The result of a health check.
     *
     * @param error why the endpoint is not healthy; empty if it is
     */
    public record EndpointHealthResult(String endpoint, Duration took, Optional<String> error) {
        public boolean isHealthy() {
            return error.isEmpty();
        }
    }

    /** The response of one endpoint. */
    public record EndpointResponse<A>(String endpoint, A response) {}

    /** Whether the keys of a lease were requested. */
    public enum AttachedKeys {
        SHOWN,
        OMITTED
    }

    /** The output format doesn't support this response. */
    public static final class UnsupportedFormatException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnsupportedFormatException(String format) {
            super(format + " not supported as output format");
        }
    }
}
