package dev.pharos.formats.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The share of a service's calls that goes to one site. Instances are immutable.
 *
 * @param site the name of the site, or {@link #LOCAL} for the caller's own site
 * @param share the fraction of the calls, from 0 to 1
 * @param capacity the fraction of all calls that the site could take, or 0 if it is drained or its link is broken
 * @param available the number of registered instances in the site that accept calls
 * @param isExported whether the settings of the service in that site export it
 * @param link the link that imports from the site. It is empty for the caller's own site, and if no link exists.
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

    /** Returns this share as seen by a reader whose own registry has not responded for the given time. */
    public SiteShare seenAfter(Duration silence) {
        return new SiteShare(
                site, share, capacity, available, isDrained, isExported, link.map(known -> known.seenAfter(silence)));
    }

    /**
     * Returns whether the service appears not to be exported by the site. This is the case if the link is usable, but
     * has imported neither an available instance nor the setting {@code export}.
     */
    public boolean mayLackExport() {
        return !isExported && available == 0 && link.filter(SiteLink::isUsable).isPresent();
    }

    /** Returns a one-line description of the state of the site. */
    public String describe(Instant now) {
        if (!site.equals(LOCAL) && link.isEmpty()) {
            return "site " + site + ": no link imports from this site";
        }
        return (site.equals(LOCAL) ? "this site" : "site " + site) + ": " + Math.round(share * 100)
                + "% of the calls, " + available + " available"
                + (mayLackExport() ? " (the service might not be exported there)" : "")
                + (isDrained ? ", drained" : "")
                + link.map(known -> "; " + known.describe(now)).orElse("");
    }
}
