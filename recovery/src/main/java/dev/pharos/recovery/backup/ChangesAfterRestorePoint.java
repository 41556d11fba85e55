package dev.pharos.recovery.backup;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import dev.pharos.formats.internal.RecipeKeys;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.pharospb.Accounts;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a backup has after the restored point, and must not go back unnoticed: a counter would issue its numbers again,
 * and a retired password would be valid again.
 *
 * @param counters the newer values
 * @param accounts all users and roles, if they have changed
 */
record ChangesAfterRestorePoint(SortedMap<Bytes, Long> counters, Optional<Accounts> accounts) {
    static final ChangesAfterRestorePoint NONE =
            new ChangesAfterRestorePoint(Collections.emptySortedMap(), Optional.empty());

    private static final int MAX_DIGITS = 20;

    /** @param history the restored point, and then images that end ever later */
    static ChangesAfterRestorePoint of(List<StoreImage> history) {
        StoreImage restored = history.get(0);
        Set<Bytes> keys = new HashSet<>();
        history.forEach(image -> keys.addAll(countersIn(image)));
        // The last value of each run of a key, by its first revision.
        Map<Bytes, NavigableMap<Long, Long>> lastValues = new HashMap<>();
        Map<Bytes, Long> old = valuesIn(restored, keys);
        long seen = 0;
        for (StoreImage image : history) {
            long after = seen;
            Set<Long> resets = resetsIn(image, keys);
            image.forEachRecord((position, pair, isPut) -> {
                if (position.revision() > after && keys.contains(pair.key())) {
                    NavigableMap<Long, Long> values = lastValues.computeIfAbsent(pair.key(), first -> new TreeMap<>());
                    boolean isReset = !isPut || resets.contains(position.revision());
                    if (isReset && position.revision() <= restored.revision()) {
                        values.clear();
                    }
                    long run = isReset
                            ? position.revision()
                            : Math.max(pair.createRevision(), values.isEmpty() ? 0 : values.lastKey());
                    numberIn(pair).filter(number -> isPut).ifPresent(number -> values.put(run, number));
                }
            });
            seen = Math.max(seen, image.revision());
        }
        // A deletion or a reset may be the mistake, so the highest value of all runs is the safe one.
        SortedMap<Bytes, Long> counters = new TreeMap<>();
        lastValues.forEach((key, values) -> values.values().stream()
                .max(Comparator.naturalOrder())
                .filter(value -> !value.equals(old.get(key)))
                .ifPresent(value -> counters.put(key, value)));
        Accounts accounts = history.get(history.size() - 1).accounts();
        return new ChangesAfterRestorePoint(
                counters,
                Optional.of(accounts)
                        .filter(changed ->
                                !differences(restored.accounts(), changed).isEmpty()));
    }

    /** Returns the revisions that lowered a counter without a receipt, which no recipe does. */
    private static Set<Long> resetsIn(StoreImage image, Set<Bytes> counters) {
        Set<Long> resets = new HashSet<>();
        Map<Bytes, Long> values = new HashMap<>();
        image.forEachRecord((position, pair, isPut) -> {
            if (RecipeKeys.isReceipt(pair.key().toUtf8())) {
                resets.remove(position.revision());
            } else if (isPut && counters.contains(pair.key())) {
                numberIn(pair).ifPresent(number -> {
                    Long before = values.put(pair.key(), number);
                    if (before != null && number < before) {
                        resets.add(position.revision());
                    }
                });
            }
        });
        return resets;
    }

    /**
     * Finds the counters. Under a name that the application chose, a counter is a number that was written
     * together with a receipt and nothing else.
     */
    static Set<Bytes> countersIn(StoreImage image) {
        Set<Bytes> counters = new HashSet<>();
        image.forEachRecord(new StoreImage.RecordVisitor() {
            private long numberRevision;
            private Bytes numberKey = Bytes.EMPTY;

            @Override
            public void visit(SubRevision position, EncodedKeyValue pair, boolean isPut) {
                if (position.equals(new SubRevision(numberRevision, 1))
                        && RecipeKeys.isReceipt(pair.key().toUtf8())) {
                    counters.add(numberKey);
                }
                numberRevision = 0;
                if (isPut && numberIn(pair).isPresent()) {
                    numberRevision = position.revision();
                    numberKey = pair.key();
                    if (RecipeKeys.isOwnedCounter(pair.key().toUtf8())) {
                        counters.add(pair.key());
                    }
                }
            }
        });
        return counters;
    }

    static Map<Bytes, Long> valuesIn(StoreImage image, Set<Bytes> keys) {
        Map<Bytes, Long> values = new HashMap<>();
        image.forEachRecord((position, pair, isPut) -> {
            if (keys.contains(pair.key())) {
                values.compute(
                        pair.key(), (key, earlier) -> isPut ? numberIn(pair).orElse(null) : null);
            }
        });
        return values;
    }

    private static Optional<Long> numberIn(EncodedKeyValue pair) {
        return pair.lease() != 0 || pair.value().length() > MAX_DIGITS
                ? Optional.empty()
                : Optional.ofNullable(Longs.tryParse(pair.value().toUtf8()));
    }

    /** Describes what returning from newer users and roles to older ones does. */
    static List<String> differences(Accounts older, Accounts newer) {
        List<String> lines = new ArrayList<>();
        if (older.getEnabled() != newer.getEnabled()) {
            lines.add("authentication would be " + (older.getEnabled() ? "enabled" : "disabled") + " again");
        }
        MapDifference<String, User> users = Maps.difference(usersOf(older), usersOf(newer));
        users.entriesOnlyOnLeft()
                .keySet()
                .forEach(name -> lines.add("the deleted user " + name + " could log in again"));
        users.entriesOnlyOnRight()
                .keySet()
                .forEach(name -> lines.add("the new user " + name + " could no longer log in"));
        users.entriesDiffering()
                .forEach((name, user) -> lines.add(
                        requireNonNull(user.leftValue())
                                        .getPassword()
                                        .equals(requireNonNull(user.rightValue())
                                                .getPassword())
                                ? "the user " + name + " would have its earlier roles"
                                : "the user " + name
                                        + " would have its earlier password, and the current one would fail"));
        MapDifference<String, Role> roles = Maps.difference(rolesOf(older), rolesOf(newer));
        roles.entriesOnlyOnLeft().keySet().forEach(name -> lines.add("the deleted role " + name + " would return"));
        roles.entriesOnlyOnRight().keySet().forEach(name -> lines.add("the new role " + name + " would be lost"));
        roles.entriesDiffering()
                .keySet()
                .forEach(name -> lines.add("the role " + name + " would have its earlier permissions"));
        return lines;
    }

    private static Map<String, User> usersOf(Accounts accounts) {
        return Maps.uniqueIndex(accounts.getUsersList(), user -> user.getName().toStringUtf8());
    }

    private static Map<String, Role> rolesOf(Accounts accounts) {
        return Maps.uniqueIndex(accounts.getRolesList(), role -> role.getName().toStringUtf8());
    }
}
