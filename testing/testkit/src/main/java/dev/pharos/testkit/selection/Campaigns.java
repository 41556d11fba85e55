package dev.pharos.testkit.selection;

import java.util.Optional;

/**
 * Chooses between the two forms of a test with the tag {@code campaign}. The short form runs in the test's own tier.
 * The long form runs with {@code -Pcampaigns}, and {@code -Dpharos.campaign=FACTOR} scales it.
 */
public final class Campaigns {
    private Campaigns() {}

    /** Returns whether tests run in their long form. */
    public static boolean isRunning() {
        return factor() > 0;
    }

    /** Returns the number of seeds, rounds or seconds for this run, which is never less than the short form's. */
    public static int length(int shortForm, int longForm) {
        return Math.max(shortForm, (int) (longForm * factor()));
    }

    /** Returns the value of {@code -Dpharos.seed}, or else the test's own seed. */
    public static long seed(long byDefault) {
        return Long.parseLong(option("pharos.seed", "-?[0-9]+", "an integer").orElse(Long.toString(byDefault)));
    }

    private static double factor() {
        return option("pharos.campaign", "(?=.*[1-9])[0-9]*\\.?[0-9]+", "a positive number such as 0.5")
                .map(Double::parseDouble)
                .orElse(0.0);
    }

    /** A mistyped value must not fall back to the default, because a failure would then seem unreproducible. */
    private static Optional<String> option(String name, String pattern, String expected) {
        String value = System.getProperty(name, "");
        if (!value.isEmpty() && !value.matches(pattern)) {
            throw new IllegalArgumentException("-D" + name + " must be " + expected + ", but is \"" + value + "\"");
        }
        return Optional.of(value).filter(given -> !given.isEmpty());
    }
}
