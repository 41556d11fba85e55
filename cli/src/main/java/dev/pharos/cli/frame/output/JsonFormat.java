package dev.pharos.cli.frame.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.pharos.cli.frame.output.JsonFormat.GoMessageJson.Ids;
import dev.pharos.cli.frame.output.ResponseFormat.ByteDisplay;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.JsonText;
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
final class JsonFormat extends ResponseFormat {
    private final ByteDisplay display;

    JsonFormat(OutputBuffer buffer, ByteDisplay display) {
        super("json", buffer);
        this.display = display;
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

    /**
     * Writes protobuf messages as Go's {@code encoding/json} writes the structs of etcd: with the field names of the
     * schema, enums as numbers and bytes in base64. Zero values are omitted. A {@code oneof} is an object with its
     * capitalised name.
     */
    static final class GoMessageJson {
        /** The notation for the ids of members and clusters. */
        enum Ids {
            NUMBERS,
            HEX
        }

        private final JsonText json;
        private final Ids ids;

        GoMessageJson(JsonText json, Ids ids) {
            this.json = json;
            this.ids = ids;
        }

        static String of(Message message, Ids ids) {
            JsonText json = new JsonText();
            new GoMessageJson(json, ids).write(message);
            return json.toString();
        }

        void write(Message message) {
            json.open('{');
            writeMembers(message);
            json.close('}');
        }

        /** Writes the fields of a message into an object that is already open. */
        void writeMembers(Message message) {
            for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
                OneofDescriptor choice = field.getRealContainingOneof();
                if (choice == null) {
                    writeMember(message, field);
                } else if (choice.getField(0) == field) {
                    writeOneof(message, choice);
                }
            }
        }

        private void writeOneof(Message message, OneofDescriptor choice) {
            String name = choice.getName();
            json.name(Character.toUpperCase(name.charAt(0)) + name.substring(1));
            FieldDescriptor chosen = message.getOneofFieldDescriptor(choice);
            if (chosen == null) {
                json.nullValue();
                return;
            }
            json.open('{').name(chosen.getName());
            writeValue(chosen, message.getField(chosen));
            json.close('}');
        }

        private void writeMember(Message message, FieldDescriptor field) {
            if (field.isRepeated()) {
                List<?> values = (List<?>) message.getField(field);
                if (!values.isEmpty()) {
                    json.name(field.getName()).open('[');
                    values.forEach(value -> writeValue(field, value));
                    json.close(']');
                }
            } else if (message.hasField(field)) {
                json.name(field.getName());
                writeValue(field, message.getField(field));
            }
        }

        private void writeValue(FieldDescriptor field, Object value) {
            switch (field.getJavaType()) {
                case INT -> json.number(unsignedInt(field, (Integer) value));
                case LONG -> writeLong(field, (Long) value);
                case BOOLEAN -> json.bool((Boolean) value);
                case STRING -> json.ofUnicode((String) value);
                case BYTE_STRING -> json.base64(((ByteString) value).toByteArray());
                case ENUM -> json.number(((EnumValueDescriptor) value).getNumber());
                case MESSAGE -> write((Message) value);
                case FLOAT, DOUBLE ->
                    throw new IllegalStateException("unexpected floating-point field: " + field.getFullName());
            }
        }

        private static long unsignedInt(FieldDescriptor field, int value) {
            return field.getType() == FieldDescriptor.Type.UINT32 ? Integer.toUnsignedLong(value) : value;
        }

        private void writeLong(FieldDescriptor field, long value) {
            if (field.getType() != FieldDescriptor.Type.UINT64) {
                json.number(value);
            } else if (ids == Ids.HEX && isId(field.getName())) {
                json.string(EtcdNumberFormat.hex(value));
            } else {
                json.unsigned(value);
            }
        }

        private static boolean isId(String name) {
            return name.equals("ID") || name.equals("cluster_id") || name.equals("member_id");
        }
    }
}
