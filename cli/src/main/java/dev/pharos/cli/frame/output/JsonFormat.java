package dev.pharos.cli.frame.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.cli.frame.output.GoMessageJson.Ids;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.util.List;

/**
 * {@code --write-out=json}: one line of JSON for each response. Leases, watches and lists of endpoints don't have the
 * structure of their protobuf messages, but that of etcd's client structs.
 */
final class JsonFormat extends MessageFormat {
    private final OutputBuffer buffer;
    private final ByteDisplay display;

    JsonFormat(OutputBuffer buffer, ByteDisplay display) {
        this.buffer = buffer;
        this.display = display;
    }

    @Override
    public String name() {
        return "json";
    }

    @Override
    void message(Message message) {
        buffer.line(GoMessageJson.of(message, ids(message)));
    }

    /** The flag {@code --hex} only applies to responses about members. */
    private Ids ids(Message message) {
        boolean isOfMembers = message.getDescriptorForType().getName().startsWith("Member");
        return display == ByteDisplay.HEX && isOfMembers ? Ids.HEX : Ids.NUMBERS;
    }

    @Override
    public void watch(WatchResponse response) {
        JsonText json = new JsonText();
        GoMessageJson messages = new GoMessageJson(json, Ids.NUMBERS);
        json.open('{').name("Header");
        messages.write(response.getHeader());
        json.name("Events");
        if (response.hasHeader()) {
            json.open('[');
            response.getEventsList().forEach(messages::write);
            json.close(']');
        } else {
            json.nullValue();
        }
        json.name("CompactRevision").number(response.getCompactRevision());
        json.name("Canceled").bool(response.getCanceled());
        json.name("Created").bool(response.getCreated());
        json.name("CancelReason").ofUnicode(response.getCancelReason());
        buffer.line(json.close('}').toString());
    }

    private static JsonText withHeader(ResponseHeader header) {
        JsonText json = new JsonText().open('{');
        new GoMessageJson(json, Ids.NUMBERS).writeMembers(header);
        return json;
    }

    @Override
    public void leaseGranted(LeaseGrantResponse response) {
        JsonText json = withHeader(response.getHeader());
        json.name("ID").number(response.getID()).name("TTL").number(response.getTTL());
        json.name("Error").ofUnicode(response.getError());
        buffer.line(json.close('}').toString());
    }

    @Override
    public void leaseRenewed(LeaseKeepAliveResponse response) {
        JsonText json = withHeader(response.getHeader());
        json.name("ID").number(response.getID()).name("TTL").number(response.getTTL());
        buffer.line(json.close('}').toString());
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveResponse response, AttachedKeys keys) {
        JsonText json = withHeader(response.getHeader());
        json.name("id").number(response.getID()).name("ttl").number(response.getTTL());
        json.name("granted-ttl").number(response.getGrantedTTL()).name("keys");
        if (response.getKeysCount() == 0) {
            json.nullValue();
        } else {
            json.open('[');
            for (ByteString key : response.getKeysList()) {
                json.base64(key.toByteArray());
            }
            json.close(']');
        }
        buffer.line(json.close('}').toString());
    }

    @Override
    public void leases(LeaseLeasesResponse response) {
        JsonText json = withHeader(response.getHeader()).name("leases").open('[');
        for (LeaseStatus lease : response.getLeasesList()) {
            json.open('{').name("id").number(lease.getID()).close('}');
        }
        buffer.line(json.close(']').close('}').toString());
    }

    @Override
    public void health(List<EndpointHealthResult> endpoints) {
        JsonText json = new JsonText().open('[');
        for (EndpointHealthResult endpoint : endpoints) {
            json.open('{').name("endpoint").string(endpoint.endpoint());
            json.name("health").bool(endpoint.isHealthy());
            json.name("took").string(ByteTextDuration.format(endpoint.took()));
            endpoint.error().ifPresent(error -> json.name("error").string(error));
            json.close('}');
        }
        buffer.line(json.close(']').toString());
    }

    @Override
    public void statuses(List<EndpointResponse<StatusResponse>> endpoints) {
        endpointResponses("Status", endpoints);
    }

    @Override
    public void hashes(List<EndpointResponse<HashKVResponse>> endpoints) {
        endpointResponses("HashKV", endpoints);
    }

    private void endpointResponses(String name, List<? extends EndpointResponse<? extends Message>> endpoints) {
        if (endpoints.isEmpty()) {
            buffer.line("null");
            return;
        }
        JsonText json = new JsonText().open('[');
        for (EndpointResponse<? extends Message> endpoint : endpoints) {
            json.open('{').name("Endpoint").string(endpoint.endpoint()).name(name);
            new GoMessageJson(json, Ids.NUMBERS).write(endpoint.response());
            json.close('}');
        }
        buffer.line(json.close(']').toString());
    }
}
