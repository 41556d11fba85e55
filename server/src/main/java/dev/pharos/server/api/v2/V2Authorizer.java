package dev.pharos.server.api.v2;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.V2Operations;
import dev.pharos.kvstore.v2store.V2Node;
import dev.pharos.server.api.v2.V2UserStore.User;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.security.Authenticator;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Identifies the clients of the v2 API and checks their permissions. Thread-safe.
 *
 * <p>The v2 API has users of its own. If only the authentication of the v3 API is enabled, its users and roles apply,
 * with the paths as keys; in etcd, the v2 API would be open then. If both are enabled, the users of v2 apply, but there
 * are no guests, and changes of the members need the root of v3.
 */
final class V2Authorizer {

    private static final String BASIC = "Basic ";
    private static final Bytes SLASH = Bytes.fromUtf8("/");

    /** The client lacks credentials or a permission. */
    static final class DeniedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        DeniedException(String explanation) {
            super(explanation, null, false, false);
        }

        /** Empty where the response must be etcd's. */
        String explanation() {
            return String.valueOf(getMessage());
        }
    }

    /** The set of users against which a request is authorized. */
    private enum Realm {
        NONE,
        V2,
        V3
    }

    private final MemberContext member;
    private final V2UserStore users;
    private final Authenticator authenticator;

    V2Authorizer(V2Operations operations, V2UserStore users, Authenticator authenticator) {
        this.member = operations.member();
        this.users = users;
        this.authenticator = authenticator;
    }

    private Realm realm(boolean changesMembers) {
        boolean hasV3Users = member.auth().isEnabled();
        if (!(hasV3Users && changesMembers) && users.isEnabled()) {
            return Realm.V2;
        }
        return hasV3Users ? Realm.V3 : Realm.NONE;
    }

    /**
     * Checks the credentials of a request. If they are wrong, the login has no permissions. A write isn't checked again
     * when it is applied, so it waits until this member has applied all earlier revocations.
     */
    CompletableFuture<Login> identify(HttpServerExchange exchange, boolean changesMembers) {
        CompletableFuture<Login> login = logIn(exchange, changesMembers);
        boolean isRead = exchange.head().isGet() || exchange.head().method().equals("HEAD");
        return isRead || realm(changesMembers) == Realm.NONE
                ? login
                : login.thenCompose(known -> member.reads().confirm().thenApply(current -> known));
    }

    private CompletableFuture<Login> logIn(HttpServerExchange exchange, boolean changesMembers) {
        Login login = new Login(realm(changesMembers), changesMembers, authenticator.credentialsOf(exchange));
        String header = login.credentials.token();
        if (login.realm == Realm.NONE || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            login.identifyWithoutPassword();
            return CompletableFuture.completedFuture(login);
        }
        Bytes nameAndPassword = decodeBase64(header.substring(BASIC.length()));
        int colon = 0;
        while (colon < nameAndPassword.length() && nameAndPassword.byteAt(colon) != ':') {
            colon++;
        }
        if (colon == nameAndPassword.length()) {
            return CompletableFuture.completedFuture(login);
        }
        return login.identifyByPassword(
                nameAndPassword.slice(0, colon).toUtf8(),
                nameAndPassword.slice(colon + 1).toByteString());
    }

    private static Bytes decodeBase64(String text) {
        try {
            return Bytes.wrapUnsafe(Base64.getDecoder().decode(text.strip()));
        } catch (IllegalArgumentException malformed) {
            return Bytes.EMPTY;
        }
    }

    /**
     * The client of one request. Each check uses the users and roles of that moment, so a watch can repeat it. The
     * checks throw a {@link DeniedException}. Owned by the request's event loop after {@link #identify}.
     */
    final class Login {
        private final Realm realm;
        private final boolean changesMembers;
        private final ClientCredentials credentials;

        /** Empty without valid credentials. */
        private String user = "";

        /** The hash that the password matched; empty for a token or a certificate. */
        private ByteString hash = ByteString.EMPTY;

        private boolean hasUsedGrant;

        private Login(Realm realm, boolean changesMembers, ClientCredentials credentials) {
            this.realm = realm;
            this.changesMembers = changesMembers;
            this.credentials = credentials;
        }

        private void identifyWithoutPassword() {
            if (realm == Realm.V2 && credentials.token().isEmpty()) {
                user = users.findUser(credentials.commonName()).map(User::name).orElse("");
            } else if (realm == Realm.V3) {
                try {
                    user = credentials.identify(member.auth()).user();
                } catch (RequestRejectedException invalidToken) {
                    user = "";
                }
            }
        }

        private CompletableFuture<Login> identifyByPassword(String name, ByteString password) {
            ByteString stored = storedHash(name);
            return authenticator
                    .checkPassword(name, password, stored, credentials.address())
                    .thenApply(isRight -> {
                        user = isRight ? name : "";
                        hash = isRight ? stored : ByteString.EMPTY;
                        return this;
                    })
                    .toCompletableFuture();
        }

        private ByteString storedHash(String name) {
            Optional<ByteString> stored = realm == Realm.V2
                    ? users.findUser(name).map(found -> ByteString.copyFromUtf8(found.passwordHash()))
                    : member.auth().findUser(name).map(found -> found.getPassword());
            return stored.orElse(ByteString.EMPTY);
        }

        String user() {
            return user;
        }

        String commonName() {
            return credentials.commonName();
        }

        /** Whether the request has needed a permission and had it, or authentication was disabled. */
        boolean hasUsedGrant() {
            return hasUsedGrant || realm == Realm.NONE;
        }

        /**
         * For data that any user may read. The data is public unless the authentication of v3 is enabled, as in etcd.
         */
        void requireUser() {
            if (member.auth().isEnabled()) {
                check(roles -> {}, Authorizer::requireUser);
            }
        }

        void requireRoot() {
            check(roles -> denyUnless(roles.contains(V2UserStore.ROOT)), Authorizer::requireRoot);
            hasUsedGrant = true;
        }

        /** @param node finds what is at the path of the request */
        void requireKey(V2KeyRequest request, Supplier<Optional<V2Node>> node) {
            check(
                    roles -> denyUnless(roles.stream().anyMatch(role -> allows(role, request))),
                    authorizer -> requireRanges(authorizer, request, node.get()));
            hasUsedGrant = true;
        }

        private void check(Consumer<List<String>> v2Roles, Consumer<Authorizer> v3) {
            Realm current = realm(changesMembers);
            if (current == Realm.NONE) {
                return;
            }
            boolean isValid = current == realm && !user.isEmpty() && (hash.isEmpty() || hash.equals(storedHash(user)));
            if (current == Realm.V2) {
                v2Roles.accept(isValid ? rolesOfV2User() : rolesOfGuest());
            } else if (isValid) {
                checkV3(v3);
            } else {
                throw new DeniedException("authentication is enabled; send the name and password of a v3 user (see"
                        + " \"etcdctl user list\"), for example with curl -u NAME:PASSWORD");
            }
        }

        private List<String> rolesOfV2User() {
            return users.findUser(user)
                    .orElseThrow(() -> new DeniedException(""))
                    .allRoles();
        }

        private List<String> rolesOfGuest() {
            denyUnless(credentials.token().isEmpty() && !member.auth().isEnabled());
            return List.of(V2UserStore.GUEST);
        }

        private void checkV3(Consumer<Authorizer> check) {
            Caller caller = hash.isEmpty() ? credentials : state -> new AuthInfo(user, state.revision());
            try {
                check.accept(member.authorizer(caller));
            } catch (RequestRejectedException denied) {
                throw new DeniedException(
                        denied.advice().isEmpty() ? denied.error().message() : denied.advice());
            }
        }
    }

    private void denyUnless(boolean isAllowed) {
        if (!isAllowed) {
            throw new DeniedException(
                    member.auth().isEnabled()
                            ? "v2 authentication is enabled, so v3 users and roles do not apply to the v2 API"
                            : "");
        }
    }

    private boolean allows(String role, V2KeyRequest request) {
        String path = request.path().toKey().toStringUtf8();
        String key = path.isEmpty() || request.hasTrailingSlash() ? path + "/" : path;
        boolean isRecursive = request.fields().getRecursive();
        return users.findRole(role).stream()
                .flatMap(found -> found.permissions().patterns(request.isWrite() ? Access.WRITE : Access.READ).stream())
                .anyMatch(pattern -> pattern.endsWith("*")
                        ? key.startsWith(pattern.substring(0, pattern.length() - 1))
                        : !isRecursive && key.equals(pattern));
    }

    /** A directory stands for the prefix of its keys. A write needs both permissions: it returns the previous value. */
    private static void requireRanges(Authorizer authorizer, V2KeyRequest request, Optional<V2Node> node) {
        Bytes key = Bytes.fromByteString(request.path().toKey());
        boolean isForDirectory = node.map(V2Node::isDirectory).orElse(false) || asksForDirectory(request);
        boolean isForKey = node.map(found -> !found.isDirectory()).orElse(!isForDirectory);
        for (Access access : request.isWrite() ? List.of(Access.WRITE, Access.READ) : List.of(Access.READ)) {
            if (isForDirectory) {
                authorizer.require(access, KeyRange.prefix(key.concat(SLASH)));
            }
            if (isForKey) {
                authorizer.require(access, KeyRange.single(key));
            }
        }
    }

    private static boolean asksForDirectory(V2KeyRequest request) {
        return switch (request.fields().getMethod()) {
            case "POST" -> true;
            case "PUT" -> request.fields().getDir();
            case "DELETE" -> request.fields().getDir() || request.fields().getRecursive();
            default -> request.fields().getRecursive() || request.path().toKey().isEmpty();
        };
    }
}
