package dev.pharos.kvstore.operations;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.internal.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * A writer that is held responsible for the space that it uses. Many applications may share an address or the user
 * root, so for those tenants the first segment of the key distinguishes the writers.
 *
 * @param prefix null for all writes of the tenant
 */
record WriterId(Tenant tenant, @Nullable String prefix) {
    private static final int MAX_PREFIX_BYTES = 64;

    static WriterId of(Tenant tenant, ByteString key) {
        if (tenant.kind() == Tenant.Kind.USER && !tenant.name().equals(AuthState.ROOT)) {
            return new WriterId(tenant, null);
        }
        String start = key.substring(0, Math.min(key.size(), MAX_PREFIX_BYTES)).toStringUtf8();
        return new WriterId(tenant, start.substring(0, start.indexOf('/', 1) + 1));
    }

    boolean isWholeTenant() {
        return prefix == null;
    }

    WriterId wholeTenant() {
        return new WriterId(tenant, null);
    }

    @Override
    public String toString() {
        return prefix == null || prefix.isEmpty() ? tenant.toString() : tenant + " in " + TerminalText.line(prefix);
    }
}
