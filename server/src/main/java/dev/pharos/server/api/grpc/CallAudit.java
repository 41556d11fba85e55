package dev.pharos.server.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the audit record of one call, and writes it when the call ends. Only the fields that are listed here are
 * recorded, so values, passwords and tokens can't get in. Thread-safe.
 */
final class CallAudit {
    /** Written keys have no limit, so that a transaction can't hide them behind others. */
    private static final int MAX_KEYS = 256;

    private static final int MAX_ERROR_CHARS = 512;

    /** The fields of requests that say which user, role, lease, member or lock is meant. */
    private static final Set<String> RECORDED_FIELDS = Set.of(
            "name",
            "page",
            "user",
            "role",
            "permType",
            "ID",
            "lease",
            "prefix",
            "targetID",
            "memberID",
            "peerURLs",
            "action",
            "alarm",
            "revision",
            "version");

    private final AuditLog log;
    private final String method;
    private final ClientCredentials credentials;
    private final Map<String, Object> arguments = new LinkedHashMap<>();
    private final Set<String> keys = new LinkedHashSet<>();
    private final boolean needsUser;
    private boolean isAllowed;
    private boolean hasUsedGrant;
    private int omittedKeys;
    private String user = "";
    private long revision;
    private boolean isEnded;

    CallAudit(AuditLog log, String method, ClientCredentials credentials, AuthState auth) {
        this.needsUser = auth.isEnabled();
        this.log = log;
        this.method = method;
        this.credentials = credentials;
    }

    /** @param authorizer has checked the request */
    synchronized void onRequest(Object request, Authorizer authorizer, boolean allowed) {
        clearRequest();
        isAllowed = allowed;
        hasUsedGrant = allowed && authorizer.hasUsedGrant();
        user = authorizer.user().isEmpty() ? user : authorizer.user();
        collect((Message) request);
    }

    private void collect(Message request) {
        if (field(request, "key") instanceof ByteString key) {
            ByteString end = field(request, "range_end") instanceof ByteString given ? given : ByteString.EMPTY;
            boolean isWrite = request instanceof PutRequest || request instanceof DeleteRangeRequest;
            if (keys.isEmpty() || (isAllowed && (isWrite || keys.size() < MAX_KEYS))) {
                keys.add(KeyRange.from(key, end).toShortString());
            } else {
                omittedKeys++;
            }
        }
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            // The first constant of an enum, such as READ, means something although protobuf treats it as not set.
            if (!field.isRepeated()
                    && !request.hasField(field)
                    && field.getJavaType() != FieldDescriptor.JavaType.ENUM) {
                continue;
            }
            Object value = request.getField(field);
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                (value instanceof List<?> parts ? parts : List.of(value)).forEach(part -> collect((Message) part));
            } else if (RECORDED_FIELDS.contains(field.getName()) && !(request instanceof Compare)) {
                arguments.put(field.getName(), text(field.getName(), value));
            }
        }
    }

    /** Leases and members have hexadecimal IDs, as in etcdctl. */
    private static String text(String name, Object value) {
        if (value instanceof Long id && !name.equals("revision")) {
            return Long.toHexString(id);
        }
        ByteString bytes = value instanceof ByteString given ? given : ByteString.copyFromUtf8(value.toString());
        return KeyRange.from(bytes, ByteString.EMPTY).toShortString();
    }

    private static @Nullable Object field(Message message, String name) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        return field == null ? null : message.getField(field);
    }

    synchronized void onResponse(Object response) {
        if (response instanceof EncodedMessage encoded) {
            revision = encoded.revision();
        } else if (response instanceof Message message && field(message, "header") instanceof ResponseHeader header) {
            revision = header.getRevision();
        }
        if (response instanceof AuthenticateResponse) {
            user = String.valueOf(arguments.get("name"));
        } else if (response instanceof LeaseGrantResponse lease) {
            arguments.put("ID", Long.toHexString(lease.getID()));
        } else if (response instanceof TxnResponse txn) {
            arguments.put("succeeded", txn.getSucceeded());
        }
    }

    synchronized void onEnd(Status status) {
        if (!isEnded) {
            isEnded = true;
            write(status);
        }
    }

    /** Writes a record of the latest request. */
    synchronized void write(Status status) {
        Map<String, Object> record = new LinkedHashMap<>();
        record.put("user", user);
        record.put("certificate", credentials.commonName());
        record.put("address", credentials.address());
        record.put("call", method);
        record.put("keys", keys);
        record.put("omitted-keys", (long) omittedKeys);
        record.put("details", arguments);
        record.put("revision", revision);
        record.put("result", status.getCode().name());
        String error = Objects.requireNonNullElse(status.getDescription(), "");
        record.put("error", error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)));
        record.values().removeAll(List.of("", 0L, Set.of(), Map.of()));
        if (needsUser && !hasUsedGrant) {
            log.writeLimited(user, record);
        } else {
            log.write(record);
        }
        clearRequest();
    }

    private void clearRequest() {
        keys.clear();
        arguments.clear();
        omittedKeys = 0;
        hasUsedGrant = false;
    }
}
