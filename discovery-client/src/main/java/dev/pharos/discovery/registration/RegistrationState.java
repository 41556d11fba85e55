package dev.pharos.discovery.registration;

/** The state of a {@link Registration}. See that class for the state diagram. */
public enum RegistrationState {
    /** The instance is not registered yet, because no server was reached or another process has the same id. */
    PENDING,
    /** The instance is registered but cannot be called. No port was given, and detection found none or several. */
    NO_PORT,
    /** Registered and visible to consumers. */
    REGISTERED,
    /** Registered, but its lease couldn't be renewed in time. */
    UNCERTAIN,
    /** The instance is no longer registered, or may not be. It is registered again automatically. */
    LOST,
    /**
     * The registry rejects the instance or its latest change, for example because a permission is missing or the store
     * is full. Consumers see an older description of the instance, or no description. The write is retried
     * automatically.
     */
    REJECTED,

    /** The application has closed the registration. */
    CLOSED
}
