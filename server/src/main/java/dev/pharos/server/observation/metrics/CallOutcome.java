package dev.pharos.server.observation.metrics;

/** Success or failure of an operation, for metrics that don't distinguish more. */
public enum CallOutcome {
    SUCCESS,
    FAILURE;

    /** The value of the label {@code success}. */
    String label() {
        return this == SUCCESS ? "true" : "false";
    }
}
