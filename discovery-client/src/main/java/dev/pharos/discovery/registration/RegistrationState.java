package dev.pharos.discovery.registration;

/** The state of a {@link Registration}, which has the state diagram. */
public enum RegistrationState {
    /** Not registered yet: no server was reached, or another program has the same id. */
    PENDING,
    /** Registered, but not callable: no port was given, and none or several were detected. */
    NO_PORT,
    /** Registered and visible to consumers. */
    REGISTERED,
    /** Registered, but its lease couldn't be renewed in time. */
    UNCERTAIN,
    /** No longer registered, or possibly not; it is registered again automatically. */
    LOST,
    /**
     * The registry refuses the instance or its latest change, for example because a grant is missing or the store is
     * full. Consumers see an older description, or none. It is tried again automatically.
     */
    REFUSED,

    /** Closed by the program. */
    CLOSED
}
