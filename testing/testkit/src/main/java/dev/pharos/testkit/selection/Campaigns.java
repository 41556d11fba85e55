package dev.pharos.testkit.selection;

/**
 * Chooses between the two forms of a test with the tag {@code campaign}. The short form runs in the test's own tier.
 * The long form runs with {@code -Pcampaigns}, and {@code -Dpharos.campaign=FACTOR} scales it.
 */
public final class Campaigns {
    private static final double FACTOR = Double.parseDouble(System.getProperty("pharos.campaign", "0"));

    private Campaigns() {}

    /** Returns whether tests run in their long form. */
    public static boolean isRunning() {
        return FACTOR > 0;
    }

    /** Returns the number of seeds, rounds or seconds for this run, which is never less than the short form's. */
    public static int length(int shortForm, int longForm) {
        return Math.max(shortForm, (int) (longForm * FACTOR));
    }

    /** Returns the value of {@code -Dpharos.seed}, or else the test's own seed. */
    public static long seed(long byDefault) {
        return Long.getLong("pharos.seed", byDefault);
    }
}
