package dev.pharos.server.api.console.page;

import dev.pharos.wire.internal.UndoPlan;
import dev.pharos.wire.internal.UndoPlan.Step;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What it takes to bring a folder back to a moment. The browser writes it as one transaction, with its user's rights.
 */
final class UndoPage {
    private static final int MAX_KEYS = 5000;
    private static final int MAX_READ_BYTES = 4 << 20;
    private static final int MAX_STEPS = 500;

    /** What servers accept in one transaction by default. */
    private static final int MAX_WRITES = 128;

    private UndoPage() {}

    static JsonObjectBuilder render(PageRequest request) {
        KeyRange range = KeyRange.prefix(request.key("prefix"));
        KeyReader past = request.keys();
        Optional<UndoPlan.State> then = read(request, past, range);
        Optional<UndoPlan.State> now = read(request, past.at(past.newestRevision()), range);
        JsonObjectBuilder tooLarge = new JsonObjectBuilder().with("isTooLarge", true);
        if (then.isEmpty() || now.isEmpty()) {
            return tooLarge;
        }
        AtomicBoolean isCutOff = new AtomicBoolean();
        UndoPlan.Past lookup = revision -> {
            Optional<UndoPlan.State> state =
                    isCutOff.get() ? Optional.empty() : read(request, past.at(revision), range);
            isCutOff.set(state.isEmpty());
            return state.map(UndoPlan.State::pairs);
        };
        List<Step> steps = new ArrayList<>();
        new UndoPlan(then.get(), now.get(), lookup, UndoPlan.Scope.GUESSED, 0).forEach(steps::add);
        if (isCutOff.get()
                || steps.size() > MAX_STEPS
                || steps.stream().filter(step -> step.action().writes()).count() > MAX_WRITES) {
            return tooLarge;
        }
        List<JsonObjectBuilder> rows =
                steps.stream().map(step -> describe(step, request)).toList();
        return request.isFull() ? tooLarge : new JsonObjectBuilder().with("steps", rows);
    }

    /** Returns nothing if there is too much, or the time is up. */
    private static Optional<UndoPlan.State> read(PageRequest request, KeyReader keys, KeyRange range) {
        List<KeyValue> pairs = new ArrayList<>();
        long[] bytes = {0};
        Optional<Bytes> stop = keys.walk(range, entry -> {
            keys.get(entry.key()).ifPresent(pair -> {
                pairs.add(pair.toMessage());
                bytes[0] += pair.encoded().length();
            });
            return pairs.size() <= MAX_KEYS && bytes[0] <= MAX_READ_BYTES;
        });
        boolean isKept = keys.revision() == request.keys().revision() || keys.revision() == keys.newestRevision();
        return stop.isPresent() || (isKept && !request.tryHold(2 * bytes[0]))
                ? Optional.empty()
                : Optional.of(new UndoPlan.State(pairs, keys.revision()));
    }

    private static JsonObjectBuilder describe(Step step, PageRequest request) {
        return new JsonObjectBuilder()
                .with("key", request.show(Bytes.fromByteString(step.key())))
                .with("action", step.action().name())
                .with("modRevision", step.now().getModRevision())
                .with(
                        "value",
                        Optional.of(step.then().getValue())
                                .filter(value -> step.action().writes())
                                .map(value ->
                                        request.counted(Base64.getEncoder().encodeToString(value.toByteArray()))));
    }
}
