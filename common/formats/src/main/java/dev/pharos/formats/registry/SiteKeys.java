package dev.pharos.formats.registry;

import dev.pharos.wire.Internal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * The layout of the keys that describe another site, from which this site imports:
 *
 * <pre>
 *   sites/SITE/KEY                     the copy of a key of that site
 *   sites/SITE/.link/...               checkpoints and elections of the links that write the copies
 *   sites.links/SITE/report/PREFIX     the status report of the link for a prefix
 *   sites.links/SITE/fresh/PREFIX      exists while the source confirms the copy; leased
 *   sites.links/SITE/usable/PREFIX     exists while copied services may get calls; leased
 * </pre>
 *
 * The state of the links has a prefix of its own, which callers may read and which rarely changes.
 *
 * @hidden
 */
@Internal
public record SiteKeys(String site) {
    /** The prefix of all copies. */
    public static final String COPIES = "sites/";

    /** The prefix of the state of all links. */
    public static final String LINKS = "sites.links/";

    private static final Pattern NAME = Pattern.compile("(?!(service|node|addr)$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /**
     * Validates the name.
     *
     * @throws IllegalArgumentException if it can't be a label in DNS
     */
    public SiteKeys {
        if (!isName(site)) {
            throw new IllegalArgumentException("\"" + site + "\" is not a valid site name; use lowercase letters,"
                    + " digits and hyphens, as in eu-1 (the names service, node and addr are reserved)");
        }
    }

    /** Returns whether a site may have this name. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** Returns the prefix of the site's copies. The keys of the source follow it. */
    public String copyPrefix() {
        return COPIES + site + "/";
    }

    /** Returns the keys of the copy of the site's registry. */
    public DiscoveryKeys copyOf(DiscoveryKeys registry) {
        return new DiscoveryKeys(copyPrefix() + registry.root());
    }

    /** Returns the prefix of the keys that only the links need. */
    public String privatePrefix() {
        return copyPrefix() + ".link/";
    }

    public String checkpointPrefix() {
        return privatePrefix() + "checkpoint/";
    }

    public String electionPrefix() {
        return privatePrefix() + "election/";
    }

    /** Returns the name of the election among the agents that import a prefix. */
    public String electionName(String prefix) {
        return electionPrefix() + URLEncoder.encode(prefix, StandardCharsets.UTF_8);
    }

    /** Returns the prefix of the state of the site's links. */
    public String linkPrefix() {
        return LINKS + site + "/";
    }

    public String reportKey(String prefix) {
        return linkPrefix() + "report/" + prefix;
    }

    public String freshKey(String prefix) {
        return linkPrefix() + "fresh/" + prefix;
    }

    public String usableKey(String prefix) {
        return linkPrefix() + "usable/" + prefix;
    }
}
