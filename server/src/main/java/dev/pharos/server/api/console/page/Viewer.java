package dev.pharos.server.api.console.page;

import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * The user who views a page.
 *
 * @param user empty while authentication is disabled
 * @param permissions the current permissions, also for pages about the past; empty while authentication is disabled
 * @param authRevision the revision of the users and roles that the permissions are from
 */
public record Viewer(String user, Optional<UserPermissions> permissions, long authRevision) {
    /**
     * Identifies a caller.
     *
     * @throws RequestRejectedException if authentication is enabled and the credentials are missing or invalid
     */
    public static Viewer of(MemberContext member, Caller caller) {
        AuthState state = member.auth();
        if (!state.isEnabled()) {
            return new Viewer("", Optional.empty(), state.revision());
        }
        Authorizer authorizer = new Authorizer(state, member.applied().leases(), caller);
        authorizer.requireUser();
        authorizer.requireCurrentUser();
        if (state.findUser(authorizer.user()).isEmpty()) {
            throw new RequestRejectedException(EtcdError.INVALID_AUTH_TOKEN);
        }
        return new Viewer(authorizer.user(), Optional.of(state.permissionsOf(authorizer.user())), state.revision());
    }

    public boolean isRoot() {
        return permissions.map(UserPermissions::isRoot).orElse(true);
    }

    boolean may(Access access, KeyRange range) {
        return permissions.map(granted -> granted.allows(access, range)).orElse(true);
    }

    boolean mayWrite(Bytes key) {
        return may(Access.WRITE, KeyRange.single(key));
    }

    /** Returns the parts of a range that the user may read, in order. */
    List<KeyRange> readableParts(KeyRange range) {
        return permissions.map(granted -> granted.readableParts(range)).orElse(List.of(range));
    }
}
