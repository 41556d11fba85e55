package dev.pharos.discovery.health;

import java.time.Duration;

/**
 * Options for flap damping, which delays the recovery of an application whose health changes repeatedly. A change for
 * the worse, called a fall, is never delayed.
 *
 * <p>Each fall adds one to a counter, which decays with the given half-life. Once the counter exceeds
 * {@code toleratedFalls}, the health does not improve until the counter has decayed to half of {@code toleratedFalls}.
 * That takes at most two half-lives after the last fall.
 *
 * @param toleratedFalls the number of falls in a short time that do not delay the recovery
 */
public record FlapDampingOptions(int toleratedFalls, Duration halfLife) {
    private static final FlapDampingOptions DEFAULT = new FlapDampingOptions(2, Duration.ofMinutes(1));
    private static final FlapDampingOptions DISABLED = new FlapDampingOptions(Integer.MAX_VALUE, Duration.ofSeconds(1));

    /** Returns the default options. */
    public static FlapDampingOptions defaults() {
        return DEFAULT;
    }

    /** Returns options that disable flap damping. */
    public static FlapDampingOptions disabled() {
        return DISABLED;
    }

    public FlapDampingOptions {
        if (toleratedFalls < 1 || halfLife.toMillis() < 1) {
            throw new IllegalArgumentException("toleratedFalls must be at least 1, and halfLife must be at least 1 ms: "
                    + toleratedFalls + ", " + halfLife);
        }
    }
}
