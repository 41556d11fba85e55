package dev.pharos.server.security;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates random calls over so few users, roles, keys and leases that they often concern each other. */
final class AuthRequestGenerator {
    static final List<String> USERS = List.of("ann", "bob", "eve");
    static final String ANONYMOUS = "anonymous";
    static final String FORGER = "forger";

    /** A call, with its request in protobuf's text format. */
    record Step(String caller, String method, String request) {}

    /**
     * A known difference: etcd sorts a role's permissions with Go's {@code sort.Sort}, which reorders equal keys in
     * lists of more than 12. Pharos keeps their order. Each role begins with one permission.
     */
    private static final int MAX_GRANTS = 11;

    private final Map<String, List<String>> grantedRanges = new HashMap<>();
    private final Random random;
    private final boolean isCurrent;

    /** Creates a generator. Unless {@code isCurrent}, it leaves out what has changed since etcd 3.4.23. */
    AuthRequestGenerator(long seed, boolean isCurrent) {
        this.random = new Random(seed);
        this.isCurrent = isCurrent;
    }

    Step next() {
        String caller = oneIn(5) ? pick("root", ANONYMOUS, FORGER) : user();
        String administrator = oneIn(6) ? caller : "root";
        return switch (random.nextInt(12)) {
            case 0 -> changeUser(administrator);
            case 1, 2 -> changeRole(administrator);
            case 3 -> inspect(oneIn(2) ? caller : "root");
            case 4, 5 -> useLease(caller);
            case 6 -> logIn(oneIn(15) ? "root" : user());
            default -> useKeys(caller);
        };
    }

    private Step logIn(String user) {
        return new Step(user, "Authenticate", oneIn(12) ? "name: '" + user + "'" : UserClient.login(user));
    }

    private Step changeUser(String caller) {
        return switch (random.nextInt(16)) {
            case 0 -> new Step(caller, "UserDelete", "name: '%s'".formatted(oneIn(3) ? "root" : user()));
            case 1 -> new Step(caller, "UserChangePassword", UserClient.login(user()));
            case 2, 3, 4 -> new Step(caller, "UserRevokeRole", "name: '%s' role: '%s'".formatted(user(), role()));
            case 5 -> new Step(caller, "UserRevokeRole", "name: '%s' role: 'root'".formatted(pick("root", user())));
            case 6, 7, 8, 9, 10 -> new Step(caller, "UserAdd", UserClient.login(oneIn(10) ? "" : user()));
            default -> new Step(caller, "UserGrantRole", "user: '%s' role: '%s'".formatted(user(), role()));
        };
    }

    private Step changeRole(String caller) {
        return switch (random.nextInt(20)) {
            case 0 -> new Step(caller, "RoleDelete", "role: '%s'".formatted(role()));
            case 1, 2, 3, 4 -> new Step(caller, "RoleAdd", "name: '%s'".formatted(oneIn(10) ? "" : role()));
            case 5, 6, 7, 8 -> new Step(caller, "RoleRevokePermission", "role: '%s' %s".formatted(role(), range()));
            default -> grantOrMakeRoom(caller, role());
        };
    }

    private Step grantOrMakeRoom(String caller, String role) {
        List<String> ranges = grantedRanges.computeIfAbsent(role, unused -> new ArrayList<>());
        if (ranges.size() == MAX_GRANTS) {
            String oldest = ranges.get(0);
            ranges.removeIf(oldest::equals);
            return new Step("root", "RoleRevokePermission", "role: '%s' %s".formatted(role, oldest));
        }
        String range = range();
        ranges.add(range);
        String type = pick("READ", "WRITE", "READWRITE");
        return new Step(
                caller, "RoleGrantPermission", "name: '%s' perm {permType: %s %s}".formatted(role, type, range));
    }

    private Step inspect(String caller) {
        return switch (random.nextInt(isCurrent ? 6 : 4)) {
            case 0 -> new Step(caller, "UserGet", "name: '%s'".formatted(user()));
            // 3.4.23 shows what was granted to the role root; later releases show that it may do everything.
            case 1, 2 -> new Step(caller, "RoleGet", "role: '%s'".formatted(isCurrent ? role() : user()));
            case 3 -> new Step(caller, pick("UserList", "RoleList"), "");
            // 3.4.23 has no AuthStatus. 3.6 keeps it for root; Pharos answers anybody, like 3.7.
            case 4 -> new Step("root", "AuthStatus", "");
            // 3.4.23 lets anybody list alarms, and has other error texts for HashKV.
            default -> new Step(caller, pick("Alarm", "HashKV"), "");
        };
    }

    private Step useLease(String caller) {
        // 3.4.23 lets anybody grant, renew and read leases, and revoke those without keys.
        String checked = isCurrent ? caller : "root";
        String id = "ID: " + lease();
        return switch (random.nextInt(7)) {
            case 0 -> new Step(caller.equals(ANONYMOUS) ? checked : caller, "LeaseRevoke", id);
            case 1 -> new Step(checked, "LeaseKeepAlive", id);
            case 2 -> new Step(checked, "LeaseTimeToLive", id + " keys: " + oneIn(2));
            case 3 -> new Step(checked, "LeaseLeases", "");
            default -> new Step(checked, "LeaseGrant", id + " TTL: 3600");
        };
    }

    private Step useKeys(String caller) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Step(caller, "Range", range() + " serializable: " + oneIn(2));
            case 2, 3 -> new Step(caller, "Put", put() + putOptions());
            case 4 -> new Step(caller, "DeleteRange", delete());
            case 5 -> new Step(caller, "Watch", "create_request {%s}".formatted(watchedRange()));
            default -> new Step(caller, "Txn", txn());
        };
    }

    private String txn() {
        return (oneIn(2) ? "compare {target: VERSION version: 0 %s}".formatted(range()) : "")
                + " success {%s}".formatted(operation())
                + (oneIn(2) ? "" : " failure {%s}".formatted(operation()));
    }

    /** 3.4.23 checks neither nested transactions, nor the lease and {@code prev_kv} of a put in a transaction. */
    private String operation() {
        return switch (random.nextInt(isCurrent ? 4 : 3)) {
            case 0 -> "request_range {%s}".formatted(range());
            case 1 -> "request_put {%s%s}".formatted(put(), isCurrent ? putOptions() : "");
            case 2 -> "request_delete_range {%s}".formatted(delete());
            default -> "request_txn {%s}".formatted(txn());
        };
    }

    private String put() {
        return "key: '%c' value: '%d'".formatted(key(), random.nextInt(1000));
    }

    private String putOptions() {
        return " prev_kv: %s lease: %d".formatted(oneIn(3), oneIn(2) ? lease() : 0);
    }

    private String delete() {
        return range() + " prev_kv: " + oneIn(3);
    }

    private String range() {
        int key = key();
        return switch (random.nextInt(7)) {
            case 0, 1, 2 -> "key: '%c'".formatted(key);
            case 3 -> "key: '%c' range_end: '\\0'".formatted(key);
            default -> "key: '%c' range_end: '%c'".formatted(key, key + 1 + random.nextInt(2));
        };
    }

    /** 3.4.23 checks only the first key of a watch with an open end. */
    private String watchedRange() {
        return isCurrent ? range() : range().replace("\\0", "z");
    }

    private int key() {
        return 'a' + random.nextInt(5);
    }

    private int lease() {
        return 1 + random.nextInt(2);
    }

    private String user() {
        return USERS.get(random.nextInt(USERS.size()));
    }

    private String role() {
        return oneIn(15) ? "root" : user();
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}
