package dev.pharos.server.observation.health;

/** Receives the results of health checks, for metrics. Called on any thread; must not block. */
public interface HealthListener {

    /** The result of a check. */
    enum Outcome {
        SUCCESS,
        ERROR
    }

    /** {@code /health} has responded. */
    void onHealthResponse(Outcome outcome);

    /**
     * A single check was made.
     *
     * @param type {@code livez} or {@code readyz}
     * @param name name of the check, such as {@code linearizable_read}
     */
    void onCheck(String type, String name, Outcome outcome);
}
