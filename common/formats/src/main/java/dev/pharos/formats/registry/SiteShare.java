package dev.pharos.formats.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The part of a service's calls that goes to one site. Immutable.
 *
 * @param site {@link #LOCAL} for the caller's own
 * @param share from 0 to 1
 * @param capacity the part of all calls that it could take over; 0 if it is drained or its link is broken
 * @param available how many of its registered instances take calls
 * @param isExported whether the settings of the service in that site export it
 * @param link through which the site is known; empty for the caller's own, and if there is none
 */
public record SiteShare(
        String site,
        double share,
        double capacity,
        int available,
        boolean isDrained,
        boolean isExported,
        Optional<SiteLink> link) {
    /** Stands for the caller's own site. */
    public static final String LOCAL = "";

    /** Returns this share for a reader whose own registry has last answered so long ago. */
    public SiteShare seenAfter(Duration silence) {
        return new SiteShare(
                site, share, capacity, available, isDrained, isExported, link.map(known -> known.seenAfter(silence)));
    }

    /**
     * Returns whether the link works, and yet has brought neither an available instance nor the setting {@code export}.
     */
    public boolean mayLackExport() {
        return !isExported && available == 0 && link.filter(SiteLink::isUsable).isPresent();
    }

    /** Says where the site stands, in one line. */
    public String describe(Instant now) {
        if (!site.equals(LOCAL) && link.isEmpty()) {
            return "site " + site + ": no link imports from it";
        }
        return (site.equals(LOCAL) ? "this site" : "site " + site) + ": " + Math.round(share * 100)
                + "% of the calls, " + available + " available" + (mayLackExport() ? " (is it exported there?)" : "")
                + (isDrained ? ", drained" : "")
                + link.map(known -> "; " + known.describe(now)).orElse("");
    }
}
