package dev.pharos.kvstore.auth;

import dev.pharos.wire.internal.Tenant;

/**
 * The client that has caused a write. It accompanies the write from the API that received it to the Raft proposal, also
 * if a service of the member makes the write on the client's behalf.
 *
 * @param caller determines the permissions
 * @param tenant is charged for quotas and memory
 * @param origin is recorded in the audit log
 */
public record Principal(Caller caller, Tenant tenant, Origin origin) {
    /** The request that a client has made. Thread-safe. */
    public static final class Origin {
        private final String call;
        private final String address;
        private final String certificate;
        private volatile boolean hasWritten;
        private volatile boolean isLastWriteApplied;

        /**
         * Describes a request.
         *
         * @param call the gRPC method, or the HTTP method and path
         * @param certificate the common name of the client's certificate; empty if it has none
         */
        public Origin(String call, String address, String certificate) {
            this.call = call;
            this.address = address;
            this.certificate = certificate;
        }

        public String call() {
            return call;
        }

        public String address() {
            return address;
        }

        public String certificate() {
            return certificate;
        }

        /** Returns whether the request has attempted a write. The audit log then has a record of it already. */
        public boolean hasWritten() {
            return hasWritten;
        }

        /** A call that fails after a write, such as a lock that was not granted in time, needs a record of its own. */
        public boolean isRecorded(boolean hasSucceeded) {
            return hasWritten && (hasSucceeded || !isLastWriteApplied);
        }

        public void onWriteStarted() {
            isLastWriteApplied = false;
            hasWritten = true;
        }

        public void onWriteApplied() {
            isLastWriteApplied = true;
        }
    }

    /** Returns the name of the user; empty if the client has none. */
    public String user() {
        return tenant.kind() == Tenant.Kind.USER ? tenant.name() : "";
    }
}
