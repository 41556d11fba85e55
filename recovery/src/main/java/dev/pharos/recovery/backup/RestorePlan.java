package dev.pharos.recovery.backup;

import com.google.common.collect.Comparators;
import dev.pharos.formats.internal.RecipeKeys;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What a new cluster starts with: a state of the store, the newer counters and users that the operator has chosen to
 * keep, and the time for which it waits for the locks of the old cluster.
 */
public final class RestorePlan {
    /**
     * For locks that were acquired after the end of the backup. etcd's Go client has the longest default we know of.
     */
    private static final Duration MIN_LEASE_WAIT = Duration.ofMinutes(1);

    /** Any tenant can choose a long TTL, so a longer outage must be the operator's decision. */
    private static final Duration MAX_LEASE_WAIT = Duration.ofMinutes(10);

    private static final int MAX_LISTED = 50;

    private final StoreImage image;
    private final List<String> remarks = new ArrayList<>();
    private ChangesAfterRestorePoint kept = ChangesAfterRestorePoint.NONE;
    private Duration leaseWait = Duration.ZERO;

    /** What happens to the changes after the restored point. */
    public enum Choice {
        KEEP,
        REVERT
    }

    /**
     * What the operator has specified.
     *
     * @param leaseWait empty to derive it
     */
    public record Options(
            Moment moment, Optional<Choice> counters, Optional<Choice> users, Optional<Duration> leaseWait) {}

    /** A lock, and the TTL of a session that held it or waited for it. */
    private record LockTtl(String name, Duration ttl) {}

    private RestorePlan(StoreImage image) {
        this.image = image;
    }

    /** Returns the plan for a copy that serves no clients. It keeps the keys of all leases. */
    public static RestorePlan unchanged(StoreImage image) {
        return new RestorePlan(image);
    }

    /** Returns the plan for the newest state that is left. */
    static RestorePlan ofNewest(StoreImage image, Optional<Duration> leaseWait) {
        return new RestorePlan(image).finish(List.of(image), leaseWait);
    }

    /**
     * Reads a moment of a backup, and compares it with the end of the backup.
     *
     * @throws IllegalStateException if a choice is missing; the message lists what would go back
     */
    public static RestorePlan read(
            BackupReader.Source source,
            Options options,
            WorkDirectory work,
            ProgressLine progress,
            Consumer<String> warnings)
            throws IOException, InterruptedException {
        StoreImage image = BackupReader.read(source, options.moment(), work, progress, warnings);
        if (options.moment() instanceof Moment.Latest) {
            return ofNewest(image, options.leaseWait());
        }
        List<StoreImage> history = new ArrayList<>(List.of(image));
        BackupReader.readAfter(source, image.revision(), work, progress, warnings).stream()
                .filter(later -> later.revision() >= image.revision())
                .forEach(history::add);
        RestorePlan plan = new RestorePlan(image);
        plan.choose(ChangesAfterRestorePoint.of(history), options);
        return plan.finish(history, options.leaseWait());
    }

    private void choose(ChangesAfterRestorePoint newer, Options options) {
        Map<Bytes, Long> old =
                ChangesAfterRestorePoint.valuesIn(image, newer.counters().keySet());
        List<String> counters = new ArrayList<>();
        newer.counters()
                .forEach((key, value) -> counters.add(
                        key.toUtf8() + " would go back from " + value + " to " + old.getOrDefault(key, 0L)));
        List<String> users = newer.accounts()
                .map(accounts -> ChangesAfterRestorePoint.differences(image.accounts(), accounts))
                .orElse(List.of());
        String questions = question("Counters", counters, options.counters(), "issue the same numbers again")
                + question("Users", users, options.users(), "make retired credentials valid again");
        if (!questions.isEmpty()) {
            throw new IllegalStateException("nothing was restored, because the backup has newer values than " + image
                    + ". Keep them, unless they are the reason for the restore." + questions);
        }
        boolean keepsCounters = options.counters().equals(Optional.of(Choice.KEEP));
        boolean keepsUsers = options.users().equals(Optional.of(Choice.KEEP));
        kept = new ChangesAfterRestorePoint(
                keepsCounters ? newer.counters() : ChangesAfterRestorePoint.NONE.counters(),
                newer.accounts().filter(any -> keepsUsers));
        if (!counters.isEmpty()) {
            remarks.add(
                    keepsCounters
                            ? "Kept the newer values of " + TerminalText.count(counters.size(), "counter") + "."
                            : "Reverted these counters:" + list(counters).replace(" would go ", " went "));
        }
        if (!users.isEmpty()) {
            remarks.add(
                    keepsUsers
                            ? "Kept the newer users, passwords and permissions."
                            : "Reverted the users, passwords and permissions."
                                    + " Replace the credentials that had been retired.");
        }
    }

    private static String question(String kind, List<String> changes, Optional<Choice> choice, String harm) {
        String flag = "--" + kind.toLowerCase(Locale.ROOT);
        return changes.isEmpty() || choice.isPresent()
                ? ""
                : "\n" + kind + ":" + list(changes) + "\nAdd " + flag + " keep, or add " + flag + " revert, which may "
                        + harm + ".";
    }

    private static String list(List<String> lines) {
        return lines.stream()
                        .limit(MAX_LISTED)
                        .map(line -> "\n  " + TerminalText.line(line))
                        .collect(Collectors.joining())
                + (lines.size() > MAX_LISTED ? "\n  and " + (lines.size() - MAX_LISTED) + " more" : "");
    }

    /** @param history the images that tell which locks the old cluster had, the newest last */
    private RestorePlan finish(List<StoreImage> history, Optional<Duration> givenWait) {
        Optional<LockTtl> longest =
                history.stream().flatMap(each -> longestLockIn(each).stream()).max(Comparator.comparing(LockTtl::ttl));
        Duration needed = longest.map(LockTtl::ttl).orElse(Duration.ZERO);
        String reason = longest.map(lock ->
                        "the lock " + TerminalText.line(lock.name()) + " has a TTL of " + GoDuration.format(needed))
                .orElse("");
        if (givenWait.isEmpty() && needed.compareTo(MAX_LEASE_WAIT) > 0) {
            throw new IllegalStateException("nothing was restored: " + reason + ", and its holder may not notice the"
                    + " restore sooner. To wait that long, add --lease-wait " + GoDuration.format(needed)
                    + ". If you have stopped that holder, specify a shorter time");
        }
        leaseWait = givenWait.orElse(Comparators.max(needed, MIN_LEASE_WAIT));
        if (needed.compareTo(leaseWait) > 0) {
            remarks.add("Warning: " + reason + ", which exceeds --lease-wait. The lock can have two holders, unless"
                    + " the old cluster has been down for that long.");
        } else if (givenWait.isEmpty() && needed.compareTo(MIN_LEASE_WAIT) > 0) {
            remarks.add("The wait is this long because " + reason + ".");
        }
        if (!ChangesAfterRestorePoint.countersIn(history.get(history.size() - 1))
                .isEmpty()) {
            remarks.add("If counters were incremented after the last change that could be recovered, they issue those"
                    + " numbers again. To prevent that, add a margin to them before the applications resume.");
        }
        return this;
    }

    /** Also considers locks that were released, because their sessions may have acquired them again. */
    private static Optional<LockTtl> longestLockIn(StoreImage image) {
        Map<Long, Long> ttls = image.leaseTtls();
        NavigableMap<Long, String> locksByTtl = new TreeMap<>();
        image.forEachRecord((position, pair, isPut) -> {
            Long ttl = ttls.get(pair.lease());
            if (isPut && ttl != null && !locksByTtl.containsKey(ttl)) {
                String key = pair.key().toUtf8();
                if (RecipeKeys.isContender(key, pair.lease())) {
                    locksByTtl.put(ttl, key.substring(0, key.lastIndexOf('/')));
                }
            }
        });
        return Optional.ofNullable(locksByTtl.lastEntry())
                .map(longest -> new LockTtl(longest.getValue(), Duration.ofSeconds(longest.getKey())));
    }

    public StoreImage image() {
        return image;
    }

    ChangesAfterRestorePoint kept() {
        return kept;
    }

    Duration leaseWait() {
        return leaseWait;
    }

    List<String> remarks() {
        return List.copyOf(remarks);
    }
}
