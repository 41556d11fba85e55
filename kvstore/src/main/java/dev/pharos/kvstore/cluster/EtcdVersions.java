package dev.pharos.kvstore.cluster;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The etcd versions that this server reports and supports, and functions to compare versions. */
public final class EtcdVersions {
    public static final String SERVER = "3.6.6";

    /** The highest cluster version that this server supports. */
    public static final String CLUSTER = "3.6.0";

    public static final String STORAGE = "3.6.0";

    /** The storage version of data without a version field, which all earlier releases write. */
    private static final String STORAGE_WITHOUT_VERSION = "3.5.0";

    /** From this release on, an etcd member crashes when it applies a write of the v2 API. */
    public static final String FIRST_WITHOUT_V2 = "3.6.0";

    /** The lowest cluster version in which this server can be a member. */
    public static final String LOWEST_CLUSTER = "3.0.0";

    private static final Pattern FORM = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(\\.\\d{1,9})?");

    private EtcdVersions() {}

    /** Returns whether a version is exactly one minor version below the cluster's. */
    public static boolean isOneBelow(String target, String clusterVersion) {
        Matcher wanted = parse(target);
        Matcher present = parse(clusterVersion);
        return wanted.group(1).equals(present.group(1))
                && Integer.parseInt(wanted.group(2)) == Integer.parseInt(present.group(2)) - 1;
    }

    /** Returns whether a string is a version: {@code X.Y} or {@code X.Y.Z}. */
    public static boolean isWellFormed(String text) {
        return FORM.matcher(text).matches();
    }

    /** Returns whether a version has a lower major or minor number than another one. */
    public static boolean isBelow(String version, String other) {
        Matcher one = parse(version);
        Matcher two = parse(other);
        int major = Integer.compare(Integer.parseInt(one.group(1)), Integer.parseInt(two.group(1)));
        int minor = Integer.compare(Integer.parseInt(one.group(2)), Integer.parseInt(two.group(2)));
        return major < 0 || (major == 0 && minor < 0);
    }

    /** Returns whether a string is a cluster version above {@link #CLUSTER}. */
    public static boolean isTooNew(String version) {
        return isWellFormed(version) && isBelow(CLUSTER, version);
    }

    /** Returns why this server can't be a member of a cluster with this version, and what to do. */
    public static Optional<String> findIncompatibility(String clusterVersion) {
        String problem = "the cluster version is " + minor(clusterVersion);
        if (isTooNew(clusterVersion)) {
            return Optional.of(
                    problem + ", but Pharos supports at most " + minor(CLUSTER) + "; run `etcdctl downgrade enable "
                            + minor(CLUSTER) + "`, and wait until /version of each etcd member shows \"etcdcluster\":\""
                            + CLUSTER
                            + "\"");
        }
        return isBelow(clusterVersion, LOWEST_CLUSTER)
                ? Optional.of(problem + ", which is too old for Pharos; upgrade the cluster first")
                : Optional.empty();
    }

    /** Returns the cluster version ({@code X.Y.0}) for a lowest member release, which may be a pre-release. */
    public static String clusterVersionOf(String release) {
        return minor(release.replaceFirst("[-+].*", "")) + ".0";
    }

    /** Returns {@code X.Y} of {@code X.Y.Z}. */
    public static String minor(String version) {
        Matcher parts = parse(version);
        return parts.group(1) + "." + parts.group(2);
    }

    /**
     * Returns the storage version in a cluster of this version; the default one while the cluster version is undecided.
     */
    public static String storageVersionFor(String clusterVersion) {
        boolean isDecided = !clusterVersion.isEmpty() && !clusterVersion.equals(LOWEST_CLUSTER);
        return isDecided && isBelow(clusterVersion, STORAGE) ? STORAGE_WITHOUT_VERSION : STORAGE;
    }

    private static Matcher parse(String version) {
        Matcher parts = FORM.matcher(version);
        if (!parts.matches()) {
            throw new RequestRejectedException(EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT);
        }
        return parts;
    }
}
