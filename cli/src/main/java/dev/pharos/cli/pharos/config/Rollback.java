package dev.pharos.cli.pharos.config;

import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes the files of one application that {@code pharos config rollback} publishes. */
record Rollback(ConfigStore store, ConfigState state) {
    /** Returns the newest version that changed a file. It must be a push, or the user has to choose. */
    long newestPush() {
        List<ConfigVersion> candidates = state.versions().descendingMap().values().stream()
                .filter(version -> !state.changesOf(version).isEmpty())
                .toList();
        Optional<ConfigVersion> push =
                candidates.stream().filter(version -> version.origin().isPush()).findFirst();
        if (push.isEmpty()) {
            throw rejection("the history has no push for " + state.layout().application()
                    + ". For keys that were written directly, see pharos undo");
        }
        List<String> direct = state.unrecorded();
        if (!direct.isEmpty() || !push.get().equals(candidates.get(0))) {
            String newest = direct.isEmpty()
                    ? "version " + candidates.get(0).number() + " ("
                            + candidates.get(0).origin().message() + ")"
                    : "a direct write to " + String.join(", ", direct);
            throw rejection("the newest change is not a push, but " + newest + ". Choose a version from pharos config"
                    + " history, and specify it with --to"
                    + adviceToRevert(push.get().number()));
        }
        if (!state.layout().isShared()) {
            ConfigStore.unlessDenied(() -> store.read(store.keys.shared()))
                    .ifPresent(shared -> requireNoNewerChange(shared, push.get()));
        }
        return push.get().number();
    }

    /** Says nothing if the push has been reverted already, or cannot be reverted alone. */
    private String adviceToRevert(long push) {
        try {
            return without(push).equals(state.files())
                    ? ""
                    : ". To revert the last push, run: " + command(Long.toString(push));
        } catch (ExitException rejected) {
            return "";
        }
    }

    /** The application also reads the shared files, so a newer change of those may be the faulty change. */
    private void requireNoNewerChange(ConfigState shared, ConfigVersion push) {
        String revertPush = command(Long.toString(push.number()));
        if (shared.revisionOfDirectWrites() > push.revision()) {
            throw rejection("the newest change is a direct write to " + String.join(", ", shared.unrecorded())
                    + ", which all applications read. Revert that write with pharos undo, or revert the last"
                    + " push with: "
                    + revertPush);
        }
        Map.Entry<Long, ConfigVersion> newest = shared.versions().lastEntry();
        if (newest != null && newest.getValue().revision() > push.revision()) {
            throw rejection("version " + newest.getKey()
                    + " of the shared configuration is newer than the last push for "
                    + state.layout().application() + ". Run either "
                    + new Rollback(store, shared).command(newest.getKey().toString()) + " or " + revertPush);
        }
    }

    /** Returns the present files, with those that one version changed as they were before it. */
    SortedMap<String, Bytes> without(long number) {
        SortedMap<String, Bytes> after = store.filesOf(state, number);
        if (!state.versions().containsKey(number - 1)) {
            throw rejection("version " + number + " is the oldest, so there is no earlier content to restore."
                    + " Correct the files, and push them");
        }
        SortedMap<String, Bytes> before = store.filesOf(state, number - 1);
        List<String> changed = ConfigVersion.differences(before, after);
        if (changed.isEmpty()) {
            throw rejection("version " + number + " changed no file");
        }
        List<String> conflicts = new ArrayList<>(changed);
        conflicts.retainAll(ConfigVersion.differences(after, state.files()));
        conflicts.retainAll(ConfigVersion.differences(before, state.files()));
        if (!conflicts.isEmpty()) {
            throw rejection(String.join(", ", conflicts) + " changed again after version " + number
                    + ", so that version cannot be reverted alone."
                    + " To discard it together with all later versions, run: "
                    + command("--to " + (number - 1)));
        }
        return presentFilesWith(changed, before);
    }

    /** Returns the files as they were in a version. */
    SortedMap<String, Bytes> to(long number) {
        return state.rolledBackTo(number, store.filesOf(state, number));
    }

    private SortedMap<String, Bytes> presentFilesWith(List<String> keys, Map<String, Bytes> source) {
        SortedMap<String, Bytes> target = new TreeMap<>(state.files());
        keys.forEach(key -> target.compute(key, (same, present) -> source.get(key)));
        return target;
    }

    private String command(String selection) {
        return "pharos config rollback " + selection + " --application "
                + TerminalText.shellWord(state.layout().application())
                + (store.keys.root().equals(ConfigKeys.DEFAULT_ROOT)
                        ? ""
                        : " --config-prefix " + TerminalText.shellWord(store.keys.root()));
    }

    private static ExitException rejection(String reason) {
        return ExitException.error(ByteText.ofUnicode("nothing was published: " + TerminalText.line(reason)));
    }
}
