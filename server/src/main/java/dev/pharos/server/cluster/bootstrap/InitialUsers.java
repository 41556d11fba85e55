package dev.pharos.server.cluster.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.PasswordHashes;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The content of a bootstrap file: the lines {@code root=HASH} and, optionally, {@code backup=HASH}, with the bcrypt
 * hashes of the passwords. Instead of a hash, {@code file:PATH} names a file with the password, such as a Kubernetes
 * secret.
 */
record InitialUsers(String rootHash, Optional<String> backupHash) {
    private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$\\d\\d\\$[./A-Za-z0-9]{53}");
    private static final String FILE = "file:";
    private static final int BCRYPT_COST = 10;
    private static final String BACKUP = Preset.BACKUP.label();

    /** @throws ServerStartException if the file is unreadable or damaged */
    static InitialUsers read(Path file) {
        try {
            Properties hashes = new Properties();
            hashes.load(new StringReader(Files.readString(file)));
            InitialUsers users = new InitialUsers(
                    hashOf(hashes.getProperty(AuthState.ROOT, "")),
                    hashes.containsKey(BACKUP)
                            ? Optional.of(hashOf(hashes.getProperty(BACKUP, "")))
                            : Optional.empty());
            if (!Stream.concat(Stream.of(users.rootHash), users.backupHash.stream())
                    .allMatch(BCRYPT.asMatchPredicate())) {
                throw new IOException("a password hash is missing or incomplete");
            }
            return users;
        } catch (IOException failure) {
            throw new ServerStartException(
                    "cannot read the bootstrap file " + file + " (" + failure
                            + "); copy the member's directory again, and let the member's user own it",
                    failure);
        }
    }

    private static String hashOf(String value) throws IOException {
        if (!value.startsWith(FILE)) {
            return value;
        }
        ByteString password = ByteString.copyFromUtf8(Files.readString(Path.of(value.substring(FILE.length())))
                .lines()
                .findFirst()
                .orElse(""));
        if (password.isEmpty() || password.size() > PasswordHashes.MAX_PASSWORD_BYTES) {
            throw new IOException("the first line of " + value + " must be a password of at most 72 bytes");
        }
        return PasswordHashes.hash(password, BCRYPT_COST).toStringUtf8();
    }

    /**
     * Creates the users, and then enables authentication. All founders do this at the same time, so a step is rejected
     * if another founder was faster.
     *
     * @throws ExecutionException if the outcome of a step is unknown; the call can then be repeated
     */
    void create(MemberContext member) throws ExecutionException, InterruptedException {
        List<InternalRaftRequest.Builder> steps =
                new ArrayList<>(userWithRole(AuthState.ROOT, AuthState.ROOT, rootHash, List.of()));
        ApplicationKeys backup = new ApplicationKeys(BACKUP);
        backupHash.ifPresent(hash -> steps.addAll(userWithRole(
                backup.user(1),
                BACKUP,
                hash,
                new ApplicationRole(backup, List.of()).add(Preset.BACKUP).permissions())));
        backupHash.ifPresent(hash -> steps.add(createQuota(Quota.ofApplication(BACKUP))));
        steps.add(command().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
        for (InternalRaftRequest.Builder step : steps) {
            member.ownWrites().initializeAuth(step).get();
        }
    }

    /** A user without keys can still grant leases and open watches. */
    private static InternalRaftRequest.Builder createQuota(Quota quota) {
        ByteString key = quota.subject().key().toByteString();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(0);
        txn.addSuccessBuilder()
                .getRequestPutBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(quota.toJson().toString()));
        return command().setTxn(txn);
    }

    private static List<InternalRaftRequest.Builder> userWithRole(
            String user, String role, String hash, List<Permission> permissions) {
        List<InternalRaftRequest.Builder> steps = new ArrayList<>();
        steps.add(command().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(role)));
        permissions.forEach(permission -> steps.add(command()
                .setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(permission))));
        steps.add(command()
                .setAuthUserAdd(AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setHashedPassword(Base64.getEncoder().encodeToString(hash.getBytes(UTF_8)))));
        steps.add(command()
                .setAuthUserGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role)));
        return steps;
    }

    private static InternalRaftRequest.Builder command() {
        return InternalRaftRequest.newBuilder();
    }
}
