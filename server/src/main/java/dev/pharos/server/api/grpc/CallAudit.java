package dev.pharos.server.api.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.quota.RequestedChanges;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2Path;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOrBuilder;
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
 * Collects and writes the audit record of a gRPC request or of a write. Only the keys and the fields that are listed
 * here are recorded, so values, passwords and tokens never reach the log. Thread-safe.
 */
final class CallAudit implements Rpc.Footprint {
    /** Written keys have no limit, so that a transaction can't hide them behind others. */
    private static final int MAX_KEYS = 256;

    private static final int MAX_ERROR_CHARS = 512;

    private static final Set<Status.Code> REJECTIONS = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.NOT_FOUND,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.OUT_OF_RANGE);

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
    private final Principal.Origin origin;

    @GuardedBy("this")
    private final Map<String, Object> arguments = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Set<String> keys = new LinkedHashSet<>();

    private final boolean needsUser;

    @GuardedBy("this")
    private boolean isAllowed;

    @GuardedBy("this")
    private boolean isRead;

    @GuardedBy("this")
    private boolean hasUsedGrant;

    @GuardedBy("this")
    private boolean isAdministration;

    /** Whether a permitted write has certainly changed no key. */
    @GuardedBy("this")
    private boolean isWithoutEffect;

    @GuardedBy("this")
    private int omittedKeys;

    @GuardedBy("this")
    private String user = "";

    @GuardedBy("this")
    private long revision;

    @GuardedBy("this")
    private long v2Index;

    @GuardedBy("this")
    private boolean isEnded;

    CallAudit(AuditLog log, Principal.Origin origin, AuthState auth) {
        this.needsUser = auth.isEnabled();
        this.log = log;
        this.origin = origin;
    }

    /** @param authorizer has checked the request */
    synchronized void onRequest(Rpc rpc, Object request, Authorizer authorizer, boolean allowed) {
        clearRequest();
        isAllowed = allowed;
        // The gate records writes. What remains of a call is a read, or was rejected before it could write.
        isRead = rpc.requirement() != Rpc.Requirement.ROOT && rpc.requirement() != Rpc.Requirement.BACKUP;
        isAdministration = !isRead && rpc.effect() != Rpc.Effect.READ;
        hasUsedGrant = allowed && authorizer.hasUsedGrant();
        user = authorizer.user().isEmpty() ? user : authorizer.user();
        rpc.visit(request, this);
        collect((Message) request);
    }

    /** @param needsGrant whether only a user with a permission or the role root can make the write */
    synchronized void onWrite(String writer, MessageOrBuilder request, boolean needsGrant) {
        isAllowed = true;
        hasUsedGrant = needsGrant;
        user = writer;
        isAdministration = isAdministration(request);
        if (request instanceof RequestOrBuilder v2) {
            ByteString key = new V2Path(v2.getPathBytes().toString(ISO_8859_1)).toKey();
            writeKeys(KeyRange.from(key.isEmpty() ? ByteString.copyFromUtf8("/") : key, ByteString.EMPTY));
            if (v2.getRecursive()) {
                arguments.put("recursive", true);
            }
            return;
        }
        if (request instanceof InternalRaftRequestOrBuilder command) {
            Rpc.visitCommand(command, this);
        }
        collect(request);
    }

    private static boolean isAdministration(MessageOrBuilder request) {
        if (request instanceof RequestOrBuilder v2) {
            return v2.getPath().startsWith(V2Path.AUTH.latin1());
        }
        if (!(request instanceof InternalRaftRequestOrBuilder command)) {
            return true;
        }
        RequestedChanges changes = RequestedChanges.of(command);
        return !changes.isLimited()
                || changes.puts().stream().anyMatch(put -> put.getKey().startsWith(Quota.KEYS.toByteString()))
                || changes.deletions().stream().anyMatch(range -> range.intersects(KeyRange.prefix(Quota.KEYS)));
    }

    private static boolean hasChangedKeys(TxnResponse txn) {
        return txn.getResponsesList().stream()
                .anyMatch(result -> result.hasResponsePut()
                        || result.getResponseDeleteRange().getDeleted() > 0
                        || hasChangedKeys(result.getResponseTxn()));
    }

    /** Records the outcome of a write. A client can repeat a rejected one at no cost, so those records are limited. */
    synchronized void onWritten(@Nullable Object response, @Nullable Throwable failure) {
        if (response != null) {
            onResponse(response);
        }
        isWithoutEffect = response instanceof TxnResponse txn
                ? !hasChangedKeys(txn)
                : response instanceof DeleteRangeResponse deletion && deletion.getDeleted() == 0;
        if (failure instanceof V2Exception rejected) {
            v2Index = rejected.index();
            isWithoutEffect = rejected.code().httpStatus() < 500;
            write("HTTP " + rejected.code().httpStatus(), "");
            return;
        }
        Status status = failure == null
                ? Status.OK
                : GrpcResponder.toStatusException(failure).getStatus();
        isWithoutEffect |= REJECTIONS.contains(status.getCode())
                || EtcdError.TOO_MANY_REQUESTS.message().equals(status.getDescription());
        hasUsedGrant &=
                status.getCode() != Status.Code.RESOURCE_EXHAUSTED && status.getCode() != Status.Code.PERMISSION_DENIED;
        write(status);
    }

    @Override
    public void readKeys(KeyRange range) {
        addKeys(range, false);
    }

    @Override
    public void writeKeys(KeyRange range) {
        addKeys(range, true);
    }

    private synchronized void addKeys(KeyRange range, boolean isWritten) {
        if (keys.isEmpty() || (isAllowed && (isWritten || keys.size() < MAX_KEYS))) {
            keys.add(range.toShortString());
        } else if (!keys.contains(range.toShortString())) {
            omittedKeys++;
        }
    }

    @GuardedBy("this")
    private void collect(MessageOrBuilder request) {
        // Grants name keys without using them.
        if (request instanceof Permission granted) {
            writeKeys(KeyRange.from(granted.getKey(), granted.getRangeEnd()));
        } else if (request instanceof AuthRoleRevokePermissionRequest revoked) {
            writeKeys(KeyRange.from(revoked.getKey(), revoked.getRangeEnd()));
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
        } else if (response instanceof V2Event event) {
            v2Index = event.index();
        } else if (response instanceof ResponseHeader header) {
            revision = header.getRevision();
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

    /** Records the end of a call, unless the record of its last write has the same outcome. */
    synchronized void onEnd(Status status) {
        if (!isEnded && !origin.isRecorded(status.isOk())) {
            isEnded = true;
            write(status);
        }
    }

    /** Writes a record of the latest request. */
    void write(Status status) {
        write(status.getCode().name(), Objects.requireNonNullElse(status.getDescription(), ""));
    }

    private synchronized void write(String result, String error) {
        Map<String, Object> record = new LinkedHashMap<>();
        record.put("user", user);
        record.put("certificate", origin.certificate());
        record.put("address", origin.address());
        record.put("call", origin.call());
        record.put("keys", keys);
        record.put("omitted-keys", (long) omittedKeys);
        record.put("details", arguments);
        record.put("revision", revision);
        record.put("index", v2Index);
        record.put("result", result);
        record.put("error", error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)));
        record.values().removeAll(List.of("", 0L, Set.of(), Map.of()));
        if (origin.call().equals(Rpc.AUTHENTICATE.fullName())
                || (isAllowed && origin.call().equals(Rpc.SNAPSHOT.fullName()))) {
            log.writeAccess(user, record);
        } else if (needsUser && !hasUsedGrant) {
            log.writeLimited(user, record);
        } else if (isAdministration && !isWithoutEffect) {
            log.writeAdministration(user, record);
        } else if (isRead) {
            log.writeRead(user, record);
        } else if (isWithoutEffect) {
            log.writeWithoutEffect(user, record);
        } else {
            log.write(user, record);
        }
        clearRequest();
    }

    @GuardedBy("this")
    private void clearRequest() {
        keys.clear();
        arguments.clear();
        omittedKeys = 0;
        hasUsedGrant = false;
        isAdministration = false;
        isWithoutEffect = false;
    }
}
