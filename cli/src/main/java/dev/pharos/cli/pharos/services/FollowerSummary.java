package dev.pharos.cli.pharos.services;

/**
 * A summary of the programs that follow a service and acknowledge changes.
 *
 * @param minRevision the latest revision that all of them have acknowledged
 * @param holdingCount how many of them keep instances that the registry lost, because too many were lost at once
 */
public record FollowerSummary(long count, long minRevision, long holdingCount) {
    public String text() {
        return holdingCount + " of " + count + " programs that follow it keep instances that the registry has lost";
    }
}
