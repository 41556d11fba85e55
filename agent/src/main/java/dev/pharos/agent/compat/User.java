package dev.pharos.agent.compat;

import dev.pharos.client.Client;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;

/**
 * The user behind a request.
 *
 * @param token {@code NAME:PASSWORD}; empty for a guest
 * @param client has this user's permissions, and never those of the agent
 * @param permissions checked by the agent for requests that it handles without the cluster
 */
public record User(String name, String token, Client client, Permissions permissions) {
    /** Whether this is the guest, which represents every caller while the cluster has no users. */
    public boolean isGuest() {
        return name.isEmpty();
    }

    /** Returns who is charged for a request. */
    Tenant tenant(Request request) {
        return isGuest() ? request.client() : new Tenant(Tenant.Kind.USER, name);
    }

    /** Rejects the request unless the user may read all keys with this prefix. */
    public void requireRead(String prefix) {
        if (!permissions.mayRead(prefix)) {
            throw denied("read " + prefix, KeyRange.prefix(Bytes.fromUtf8(prefix)), false);
        }
    }

    /** Rejects the request unless the user may write these keys. */
    public void requireWrite(KeyRange keys) {
        if (!permissions.mayWrite(keys)) {
            throw denied("write " + keys.key().toUtf8(), keys, true);
        }
    }

    private HttpStatusException denied(String what, KeyRange keys, boolean writes) {
        return new HttpStatusException(
                403,
                "Permission denied: the user " + name + " may not " + what + "; "
                        + ApplicationRole.remedy(ApplicationKeys.nameOfUser(name), keys, writes));
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
        return "User[" + name + "]";
    }

    /** The keys that a user may read and write. */
    public record Permissions(List<KeyRange> readable, List<KeyRange> writable) {
        static final Permissions ALL = new Permissions(List.of(KeyRange.all()), List.of(KeyRange.all()));

        public boolean mayRead(KeyRange keys) {
            return readable.stream().anyMatch(granted -> granted.covers(keys));
        }

        public boolean mayRead(String prefix) {
            return readable.equals(ALL.readable) || mayRead(KeyRange.prefix(Bytes.fromUtf8(prefix)));
        }

        public boolean mayWrite(KeyRange keys) {
            return writable.stream().anyMatch(granted -> granted.covers(keys));
        }
    }
}
