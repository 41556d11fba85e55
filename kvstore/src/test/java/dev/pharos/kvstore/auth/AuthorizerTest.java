package dev.pharos.kvstore.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The rules that a test through the API reaches only in a race, or with unusual roles. */
final class AuthorizerTest {
    private static final long REVISION = 7;
    private static final KeyRange MARKER = prefix(ApplicationRole.BACKUP_MARKER);

    private static KeyRange prefix(String text) {
        return KeyRange.prefix(Bytes.fromUtf8(text));
    }

    /** Returns the authorizer of a user who logged in at a revision, and may read some keys. */
    private static Authorizer reader(long loginRevision, KeyRange... readable) {
        Role.Builder role = Role.newBuilder().setName(ByteString.copyFromUtf8("team"));
        for (KeyRange keys : readable) {
            role.addKeyPermissionBuilder()
                    .setPermType(Permission.Type.READ)
                    .setKey(keys.key().toByteString())
                    .setRangeEnd(keys.rangeEnd().toByteString());
        }
        User user = User.newBuilder()
                .setName(ByteString.copyFromUtf8("ann"))
                .addRoles("team")
                .build();
        return new Authorizer(
                new AuthState(true, REVISION, Map.of("ann", user), Map.of("team", role.build())),
                new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), () -> 0, Runnable::run),
                state -> new AuthInfo("ann", loginRevision));
    }

    private static void assertRejected(EtcdError error, ThrowingCallable check) {
        assertThatThrownBy(check)
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        rejection -> assertThat(rejection.error()).isEqualTo(error));
    }

    @Test
    void a_backup_needs_its_marker_all_keys_and_a_current_login() {
        reader(REVISION, MARKER, KeyRange.all()).requireBackup();

        // A backup also contains the hashes of all passwords.
        assertRejected(EtcdError.PERMISSION_DENIED, reader(REVISION, KeyRange.all())::requireBackup);
        assertRejected(EtcdError.PERMISSION_DENIED, reader(REVISION, MARKER)::requireBackup);
        assertRejected(EtcdError.AUTH_OLD_REVISION, reader(REVISION - 1, MARKER, KeyRange.all())::requireBackup);
    }

    @Test
    void the_keys_of_a_lease_need_a_permission_for_each_key_and_a_current_login() {
        List<Bytes> keys = List.of(Bytes.fromUtf8("a/1"), Bytes.fromUtf8("b/1"));

        reader(REVISION, prefix("a/"), prefix("b/")).requireLeaseKeys(Access.READ, keys);

        assertRejected(
                EtcdError.PERMISSION_DENIED,
                () -> reader(REVISION, prefix("a/")).requireLeaseKeys(Access.READ, keys));
        assertRejected(
                EtcdError.AUTH_OLD_REVISION,
                () -> reader(REVISION - 1, KeyRange.all()).requireLeaseKeys(Access.READ, keys));
    }
}
