package dev.pharos.server.api.grpc;

import com.google.protobuf.Message;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.validation.RequestValidator;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.server.api.locks.CoordinationErrorMapper;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.AttendRequest;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;

/** Applies the requirements of the {@link Rpc} table while authentication is enabled. Immutable. */
record AccessRules(int maxTxnOperations) {
    private static final int MAX_PUBLIC_REQUEST_BYTES = 1024;

    /** @throws dev.pharos.kvstore.model.RequestRejectedException if the caller may not make this request */
    void check(Rpc rpc, Object request, Authorizer authorizer) {
        validate(request, authorizer);
        boolean writes = rpc.writes(request);
        switch (rpc.requirement()) {
            case PUBLIC -> {
                if (((Message) request).getSerializedSize() > MAX_PUBLIC_REQUEST_BYTES) {
                    authorizer.requireUser();
                }
            }
            case FOOTPRINT -> {}
            case USER -> authorizer.requireUser();
            case ROOT_TO_WRITE -> {
                authorizer.requireUser();
                if (writes) {
                    authorizer.requireRoot();
                }
            }
            case BACKUP -> authorizer.requireBackup();
            case ROOT -> authorizer.requireRoot();
        }
        rpc.visit(request, authorizer);
        // These do not pass the WriteGate, which checks all other uses of a lease.
        if (request instanceof LeaseKeepAliveRequest renewal) {
            authorizer.requireLeaseOwner(renewal.getID());
        } else if (request instanceof AttendRequest attendance) {
            authorizer.requireLeaseOwner(attendance.getLease());
        }
        if (writes) {
            authorizer.requireExistingUser();
        }
    }

    /** As in etcd, an invalid request for keys is reported as such, whoever sends it. */
    private void validate(Object request, Authorizer authorizer) {
        if (request instanceof RangeRequest range) {
            RequestValidator.validateRange(range);
        } else if (request instanceof PutRequest put) {
            RequestValidator.validatePut(put);
        } else if (request instanceof DeleteRangeRequest deletion) {
            RequestValidator.validateDeleteRange(deletion);
        } else if (request instanceof TxnRequest txn) {
            TxnValidator.validateOperations(txn, maxTxnOperations);
            authorizer.rejectInvalidToken();
        }
    }

    /** Returns the error for the client. etcd's lock and election services report theirs with another code. */
    static StatusRuntimeException toStatus(MethodDescriptor<?, ?> method, Throwable rejection) {
        String service = method.getServiceName();
        return LockGrpc.SERVICE_NAME.equals(service) || ElectionGrpc.SERVICE_NAME.equals(service)
                ? CoordinationErrorMapper.toGrpcException(rejection)
                : GrpcResponder.toStatusException(rejection);
    }
}
