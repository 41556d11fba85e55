package dev.pharos.kvstore.operations;

import com.google.protobuf.Message;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Reads and changes users and roles. Thread-safe. */
public final class AuthOperations {
    /** User and role names become keys in a backup file, where keys are limited to 32 KB. */
    static final int MAX_REQUEST_BYTES = 16 * 1024;

    private final MemberContext member;
    private final WriteGate gate;

    public AuthOperations(MemberContext member, WriteGate gate) {
        this.gate = gate;
        this.member = member;
    }

    /** Reads a state with all changes that were acknowledged before the call. */
    public <T> CompletionStage<T> read(BiFunction<AuthState, ResponseHeader, T> reader) {
        return member.reads().confirm().thenApply(confirmed -> reader.apply(member.auth(), member.header()));
    }

    /** Proposes a change, and returns the header of the response. */
    public CompletionStage<ResponseHeader> change(Principal principal, InternalRaftRequest.Builder request) {
        boolean grows = request.hasAuthUserAdd()
                || request.hasAuthUserGrantRole()
                || request.hasAuthRoleAdd()
                || request.hasAuthRoleGrantPermission();
        if (grows || request.hasAuthUserChangePassword()) {
            requireSmall(request.build());
        }
        long maxHeapBytes = member.limits().smallest().userBytes();
        if (grows && member.auth().heapBytes() > maxHeapBytes) {
            throw new RequestRejectedException(
                    EtcdError.NO_SPACE,
                    "users and roles exceed their memory limit of " + (maxHeapBytes >> 20)
                            + " MiB; delete unused users or roles");
        }
        return gate.propose(principal, request, ResponseHeader.class);
    }

    public static void requireSmall(Message request) {
        if (request.getSerializedSize() > MAX_REQUEST_BYTES) {
            throw new RequestRejectedException(
                    EtcdError.REQUEST_TOO_LARGE,
                    "a user or role request is limited to " + MAX_REQUEST_BYTES + " bytes");
        }
    }

    /**
     * Returns the password that a log entry must contain besides its hash. It is empty unless the cluster may have etcd
     * 3.4 members, which ignore the hash and would accept an empty password. If the cluster version shows such members,
     * it is the real password. If the version is unknown, it is a random one.
     */
    public String passwordForLog(String password) {
        String version = member.cluster().version();
        boolean isKnown = !version.isEmpty() && !version.equals(EtcdVersions.LOWEST_CLUSTER);
        if (isKnown && !EtcdVersions.isBelow(version, "3.5")) {
            return "";
        }
        return isKnown && !password.isEmpty() ? password : UUID.randomUUID().toString();
    }
}
