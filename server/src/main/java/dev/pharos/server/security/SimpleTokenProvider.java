package dev.pharos.server.security;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * etcd's simple tokens: random letters and the index of the log entry that announces them to all members. Each member
 * keeps them in memory until they have been unused for their TTL.
 */
final class SimpleTokenProvider implements TokenProvider {
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int RANDOM_LETTERS = 16;

    private static final int TOKEN_BYTES = 256;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A token becomes invalid when the user's password changes, even if the change arrives in a snapshot. */
    private record Owner(String user, ByteString passwordHash) {}

    private final MemberContext member;

    private final Cache<String, Owner> owners;

    SimpleTokenProvider(MemberContext member, Duration ttl, MemberMemoryPlan memory) {
        this.member = member;
        this.owners = Caffeine.newBuilder()
                .expireAfterAccess(ttl)
                .maximumSize(memory.tokenBytes() / TOKEN_BYTES)
                .executor(Runnable::run)
                .build();
        memory.budget().measure("tokens", memory.tokenBytes(), () -> TOKEN_BYTES * owners.estimatedSize());
    }

    @Override
    public CompletionStage<String> issue(String user, AuthState state) {
        return member.ownWrites()
                .announceToken(user, randomLetters())
                .thenApply(token -> hasMembersOf34() ? token : withPreviousIndex(token));
    }

    static String randomLetters() {
        StringBuilder letters = new StringBuilder();
        RANDOM.ints(RANDOM_LETTERS, 0, LETTERS.length()).forEach(at -> letters.append(LETTERS.charAt(at)));
        return letters.toString();
    }

    private boolean hasMembersOf34() {
        return member.applied().cluster().state().version().startsWith("3.4.");
    }

    /** In etcd 3.4 a token ends with the index of its entry, in 3.6 with the one before. Both forms are accepted. */
    private static String withPreviousIndex(String token) {
        return withIndexMovedBy(token, -1);
    }

    private static String withIndexMovedBy(String token, int distance) {
        int index = token.lastIndexOf('.') + 1;
        return token.substring(0, index) + (Long.parseLong(token.substring(index)) + distance);
    }

    @Override
    public void onApplied(InternalRaftRequest request, AppliedResult result) {
        // An etcd member that issues JWTs logs its logins without random letters, and the index is guessable.
        if (request.hasAuthenticate()
                && !request.getAuthenticate().getSimpleToken().isEmpty()) {
            String user = request.getAuthenticate().getName().intern();
            String token = result.response(AuthenticateResponse.class).getToken();
            Owner owner = new Owner(user, member.auth().user(user).getPassword());
            owners.put(token, owner);
            owners.put(withPreviousIndex(token), owner);
        } else if (request.hasAuthDisable()) {
            owners.invalidateAll();
        }
    }

    @Override
    public void revoke(String token) {
        if (token.matches("[a-zA-Z]+\\.\\d{1,18}")) {
            owners.invalidateAll(List.of(token, withIndexMovedBy(token, -1), withIndexMovedBy(token, 1)));
        }
    }

    @Override
    public Optional<AuthInfo> verify(String token, AuthState state) {
        Owner owner = owners.getIfPresent(token);
        return owner != null && state.hasPassword(owner.user(), owner.passwordHash())
                ? Optional.of(new AuthInfo(owner.user(), state.revision()))
                : Optional.empty();
    }
}
