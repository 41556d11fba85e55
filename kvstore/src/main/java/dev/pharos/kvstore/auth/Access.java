package dev.pharos.kvstore.auth;

import dev.pharos.wire.proto.authpb.Permission;
import java.util.Locale;

/** The kind of access to keys. Neither kind implies the other. */
public enum Access {
    READ(Permission.Type.READ),
    WRITE(Permission.Type.WRITE);

    private final Permission.Type type;

    Access(Permission.Type type) {
        this.type = type;
    }

    boolean isGrantedBy(Permission permission) {
        return permission.getPermType() == type || permission.getPermType() == Permission.Type.READWRITE;
    }

    public String verb() {
        return name().toLowerCase(Locale.ROOT);
    }
}
