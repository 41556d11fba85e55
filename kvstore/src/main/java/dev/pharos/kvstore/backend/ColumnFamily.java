package dev.pharos.kvstore.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Optional;

/** The column families of the store. The names are stored on disk. */
public enum ColumnFamily {
    /** The newest record of each key. */
    CURRENT("cur"),
    /** All records that haven't been compacted, by revision. */
    HISTORY("hist"),
    LEASE("lease"),
    ALARM("alarm"),
    /** Counters, applied index and format of the store. */
    META("meta"),
    CLUSTER("cluster"),
    MEMBERS("members"),
    MEMBERS_REMOVED("members_removed"),
    AUTH("auth"),
    AUTH_USERS("authUsers"),
    AUTH_ROLES("authRoles"),
    /** The tree of the v2 API. */
    V2("v2");

    private final String storedName;

    ColumnFamily(String storedName) {
        this.storedName = storedName;
    }

    public String storedName() {
        return storedName;
    }

    byte[] nameBytes() {
        return storedName.getBytes(UTF_8);
    }

    /** Returns whether the size depends on the user's data. */
    boolean isLarge() {
        return this == CURRENT || this == HISTORY || this == V2;
    }

    static Optional<ColumnFamily> named(String storedName) {
        return Arrays.stream(values())
                .filter(family -> family.storedName.equals(storedName))
                .findFirst();
    }
}
