package dev.pharos.client.metrics;

/**
 * Receives the client's metrics. The methods can be called on any thread, including the network thread, so they must
 * return quickly and must not throw exceptions.
 */
public interface ClientMetrics {
    ClientMetrics NONE = new ClientMetrics() {
        @Override
        public void recordCall(String method, CallOutcome outcome, long nanos) {}

        @Override
        public void add(ClientMeter meter, int amount) {}
    };

    /** The outcome of a call. */
    enum CallOutcome {
        DONE("done"),
        /** The call failed and was not applied. */
        NOT_APPLIED("not_done"),
        /** The call failed, but may have been applied. */
        UNKNOWN("unknown"),
        /** The caller cancelled the call. */
        CANCELLED("cancelled");

        private final String label;

        CallOutcome(String label) {
            this.label = label;
        }

        /** Returns the name in metrics registries. */
        public String label() {
            return label;
        }
    }

    /**
     * Called when a call has ended.
     *
     * @param method the service and method, such as {@code KV/Range}
     * @param nanos the duration, including connecting, logging in and retries
     */
    void recordCall(String method, CallOutcome outcome, long nanos);

    /** Changes a counter or gauge by this amount, which can be negative for a gauge. */
    void add(ClientMeter meter, int amount);

    /**
     * Reports a value of a recipe.
     *
     * @param name the full name of the recipe. An application may use any number of names, so limit those that become
     *     tags
     */
    default void record(RecipeMeter meter, String name, long value) {}
}
