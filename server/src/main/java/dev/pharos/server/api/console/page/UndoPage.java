package dev.pharos.server.api.console.page;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.backup.UndoPlan;
import dev.pharos.kvstore.backup.UndoPlan.Step;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.proto.pharospb.RevisionTime;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The plan that resets a prefix to a moment or, with {@code only=true}, reverts the revision of that moment. The
 * browser writes it as one transaction, with its user's permissions.
 */
final class UndoPage {
    private static final int MAX_KEYS = 5000;
    private static final int MAX_READ_BYTES = 4 << 20;
    private static final int MAX_STEPS = 500;
    private static final int MAX_PERIODS = 10_000;

    /** The memory that one period needs while its JSON is built. */
    private static final int PERIOD_BYTES = 200;

    /** What servers accept in one transaction by default. */
    private static final int MAX_WRITES = 128;

    private UndoPage() {}

    static JsonBuilder render(PageRequest request) {
        List<Step> steps = new ArrayList<>();
        Optional<UndoPlan> plan = plan(request, KeyRange.prefix(request.key("prefix")));
        plan.ifPresent(known -> known.forEach(steps::add));
        JsonBuilder tooLarge = new JsonBuilder().with("isTooLarge", true);
        if (plan.isEmpty()
                || steps.size() > MAX_STEPS
                || steps.stream().filter(step -> step.action().writes()).count() > MAX_WRITES) {
            return tooLarge;
        }
        List<JsonBuilder> rows =
                steps.stream().map(step -> describe(step, request)).toList();
        return request.isFull() ? tooLarge : new JsonBuilder().with("steps", rows);
    }

    /** Returns the times of the revisions after {@code after}. A period has its last revision and its end, if known. */
    static JsonBuilder renderTimes(PageRequest request) {
        List<RevisionTime> periods = request.monitor()
                .timeline()
                .between(request.number("after").orElse(0), request.keys().revision(), System.currentTimeMillis());
        List<JsonBuilder> shown = new ArrayList<>();
        for (RevisionTime period : Iterables.limit(periods, MAX_PERIODS)) {
            request.hold(PERIOD_BYTES);
            JsonBuilder json = JsonBuilder.object("revision", period.getRevision());
            shown.add(period.getAwaySinceMillis() == 0 ? json.with("time", period.getMillis()) : json);
        }
        return JsonBuilder.object("periods", shown);
    }

    /** Returns nothing if there is too much to read, or the time is up. */
    private static Optional<UndoPlan> plan(PageRequest request, KeyRange range) {
        KeyReader past = request.keys();
        KeyReader present = past.at(past.newestRevision());
        Set<ByteString> writtenLater = new HashSet<>();
        Optional<Bytes> stop = past.walk(range, entry -> {
            if (past.isChangedLater(entry)) {
                writtenLater.add(entry.key().toByteString());
            }
            return writtenLater.size() <= MAX_KEYS
                    && request.tryHold(entry.key().length());
        });
        Optional<List<KeyValue>> then = read(request, past, range);
        Optional<List<KeyValue>> now = read(request, present, range);
        if (stop.isPresent() || then.isEmpty() || now.isEmpty()) {
            return Optional.empty();
        }
        if (!request.text("only").equals("true")) {
            return Optional.of(new UndoPlan(then.get(), now.get(), UndoPlan.Change.everything(writtenLater)));
        }
        if (past.revision() <= Math.max(1, past.compactRevision())) {
            throw new PageException(410, "the values before revision " + past.revision() + " have been compacted");
        }
        return read(request, past.at(past.revision() - 1), range)
                .map(before -> new UndoPlan(
                        before,
                        now.get(),
                        UndoPlan.Change.ofRevision(range, before, then.get(), writtenLater::contains)));
    }

    private static Optional<List<KeyValue>> read(PageRequest request, KeyReader keys, KeyRange range) {
        List<KeyValue> pairs = new ArrayList<>();
        long[] bytes = {0};
        Optional<Bytes> stop = keys.walk(range, entry -> {
            keys.get(entry.key()).ifPresent(pair -> {
                pairs.add(pair.toMessage());
                bytes[0] += pair.encoded().length();
            });
            return pairs.size() <= MAX_KEYS && bytes[0] <= MAX_READ_BYTES;
        });
        return stop.isPresent() || !request.tryHold(2 * bytes[0]) ? Optional.empty() : Optional.of(pairs);
    }

    private static JsonBuilder describe(Step step, PageRequest request) {
        JsonBuilder json = new JsonBuilder()
                .with("key", request.show(Bytes.fromByteString(step.key())))
                .with("action", step.action().name())
                .with("modRevision", step.now().getModRevision());
        if (step.action().writes()) {
            byte[] value = step.before().getValue().toByteArray();
            json.with("value", request.counted(Base64.getEncoder().encodeToString(value)));
        }
        return json;
    }
}
