package dev.pharos.cli.pharos.config;

import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes the files that {@code pharos config rollback} publishes.
 *
 * @param application if present, only the files and keys of this application change
 */
record Rollback(ConfigStore store, ConfigState state, Optional<String> application) {
    /** Returns the newest version that changed a selected file. It must be a push, or the user has to choose. */
    long newestPush() {
        List<ConfigVersion> candidates = state.versions().descendingMap().values().stream()
                .filter(version -> !selected(state.changesOf(version)).isEmpty())
                .toList();
        Optional<ConfigVersion> push =
                candidates.stream().filter(version -> version.origin().isPush()).findFirst();
        if (push.isEmpty()) {
            throw rejection("the history has no push"
                    + application.map(name -> " for " + name).orElse("")
                    + ". For keys that were written directly, see pharos undo");
        }
        List<String> direct = selected(state.unrecorded());
        if (!direct.isEmpty() || !push.get().equals(candidates.get(0))) {
            String newest = direct.isEmpty()
                    ? "version " + candidates.get(0).number() + " ("
                            + candidates.get(0).origin().message() + ")"
                    : "a direct write to " + String.join(", ", direct);
            throw rejection("the newest change is not a push, but " + newest + ". Choose a version from pharos config"
                    + " history. To revert the last push, run: "
                    + command(Long.toString(push.get().number())));
        }
        application.ifPresent(
                name -> requireNoNewerSharedChange(name, push.get().number()));
        return push.get().number();
    }

    /** The application also reads the shared files, so a newer change of those may be the faulty change. */
    private void requireNoNewerSharedChange(String name, long push) {
        Rollback shared = new Rollback(store, state, Optional.of(ConfigKeys.SHARED_APPLICATION));
        List<String> direct = shared.selected(state.unrecorded());
        if (!direct.isEmpty()) {
            throw rejection("the newest change is a direct write to " + String.join(", ", direct)
                    + ", which all applications read. Revert that write with pharos undo,"
                    + " or revert the last push with: "
                    + command(Long.toString(push)));
        }
        for (ConfigVersion newer :
                state.versions().tailMap(push, false).descendingMap().values()) {
            List<String> files = shared.selected(state.changesOf(newer));
            if (!files.isEmpty()) {
                throw rejection("version " + newer.number() + " is newer than the last push for " + name
                        + ", and changed " + String.join(", ", files) + ", which all applications read. Run either "
                        + shared.command(Long.toString(newer.number())) + " or " + command(Long.toString(push)));
            }
        }
    }

    /** Returns the present files, with those that one version changed as they were before it. */
    SortedMap<String, Bytes> without(long number) {
        SortedMap<String, Bytes> after = store.filesOf(state, number);
        String goBack = "To go back to that version instead, run: " + command("--to " + number);
        if (!state.versions().containsKey(number - 1)) {
            throw rejection(
                    "version " + number + " is the oldest, so there is no earlier content to restore. " + goBack);
        }
        SortedMap<String, Bytes> before = store.filesOf(state, number - 1);
        List<String> changed = selected(ConfigVersion.differences(before, after));
        if (changed.isEmpty()) {
            throw rejection("version " + number + " changed no file"
                    + application.map(name -> " of " + name).orElse(""));
        }
        List<String> conflicts = new ArrayList<>(changed);
        conflicts.retainAll(ConfigVersion.differences(after, state.files()));
        conflicts.retainAll(ConfigVersion.differences(before, state.files()));
        if (!conflicts.isEmpty()) {
            throw rejection(String.join(", ", conflicts) + " changed again after version " + number
                    + ", so that version cannot be reverted alone. " + goBack);
        }
        return presentFilesWith(changed, before);
    }

    /** Returns the present files, with the selected ones as they were in a version. */
    SortedMap<String, Bytes> to(long number) {
        SortedMap<String, Bytes> all = state.rolledBackTo(number, store.filesOf(state, number));
        if (selected(all.keySet()).isEmpty() && selected(state.files().keySet()).isEmpty()) {
            throw rejection(
                    "there is no file" + application.map(name -> " of " + name).orElse(""));
        }
        return presentFilesWith(selected(ConfigVersion.differences(state.files(), all)), all);
    }

    private SortedMap<String, Bytes> presentFilesWith(List<String> keys, Map<String, Bytes> source) {
        SortedMap<String, Bytes> target = new TreeMap<>(state.files());
        keys.forEach(key -> target.compute(key, (same, present) -> source.get(key)));
        return target;
    }

    private List<String> selected(Collection<String> keys) {
        return keys.stream()
                .filter(key ->
                        application.map(name -> store.keys.belongsTo(key, name)).orElse(true))
                .toList();
    }

    private String command(String selection) {
        return "pharos config rollback " + selection
                + application
                        .map(name -> " --application " + TerminalText.shellWord(name))
                        .orElse("")
                + (store.keys.equals(ConfigKeys.DEFAULT)
                        ? ""
                        : " --folder " + TerminalText.shellWord(store.keys.prefix()));
    }

    private static ExitException rejection(String reason) {
        return ExitException.error(ByteText.ofUnicode("nothing was published: " + TerminalText.line(reason)));
    }
}
