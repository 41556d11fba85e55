package dev.pharos.server.security;

import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Issues and verifies auth tokens of one kind. Thread-safe; nothing blocks. */
interface TokenProvider extends AutoCloseable {
    /** Issues a token for a user whose password is correct in this state. */
    CompletionStage<String> issue(String user, AuthState state);

    /** Returns the owner of a token; empty if it is invalid or has expired. */
    Optional<AuthInfo> verify(String token, AuthState state);

    /** Makes a token invalid on this member. */
    void revoke(String token);

    /** Called on the apply thread for each command that wasn't rejected. */
    default void onApplied(InternalRaftRequest request, AppliedResult result) {}

    @Override
    default void close() {}
}
