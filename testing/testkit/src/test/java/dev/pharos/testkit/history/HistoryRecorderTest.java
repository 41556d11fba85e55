package dev.pharos.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class HistoryRecorderTest {
    private long now;
    private final HistoryRecorder<String, Integer> recorder = new HistoryRecorder<>(() -> now, 4);

    @Test
    void operations_are_in_invocation_order_with_their_timestamps() {
        PendingOperation<String, Integer> first = recorder.invoke(1, "a");
        now = 5;
        PendingOperation<String, Integer> second = recorder.invoke(2, "b");
        now = 7;
        second.completed(20);
        now = 9;
        first.completed(10);

        OperationHistory<String, Integer> history = recorder.history();

        assertThat(history.operations())
                .containsExactly(
                        RecordedOperation.completed(1, "a", 0, 9, 10), //
                        RecordedOperation.completed(2, "b", 5, 7, 20));
        assertThat(events(history)).containsExactly("call 0", "call 1", "return 1", "return 0");
    }

    @Test
    void events_of_one_tick_keep_their_recording_order() {
        recorder.invoke(1, "a").completed(1);
        recorder.invoke(2, "b").completed(2);

        assertThat(events(recorder.history())).containsExactly("call 0", "return 0", "call 1", "return 1");
    }

    @Test
    void pending_and_abandoned_operations_have_an_unknown_outcome() {
        recorder.invoke(1, "given up").unknown();
        recorder.invoke(2, "under way");

        assertThat(recorder.history().operations())
                .containsExactly(
                        RecordedOperation.unknown(1, "given up", 0), RecordedOperation.unknown(2, "under way", 0));
    }

    @Test
    void failed_operations_are_not_recorded() {
        PendingOperation<String, Integer> before = recorder.invoke(1, "before");
        PendingOperation<String, Integer> rejected = recorder.invoke(2, "refused");
        PendingOperation<String, Integer> after = recorder.invoke(3, "after");
        rejected.failed();
        after.completed(3);
        before.completed(1);

        OperationHistory<String, Integer> history = recorder.history();

        assertThat(history.operations()).extracting(RecordedOperation::input).containsExactly("before", "after");
        assertThat(events(history)).containsExactly("call 0", "call 1", "return 1", "return 0");
    }

    @Test
    void a_full_recorder_rejects_new_operations() {
        for (int i = 0; i < 4; i++) {
            assertThat(recorder.isFull()).isFalse();
            recorder.invoke(1, "x");
        }

        assertThat(recorder.isFull()).isTrue();
        assertThatIllegalStateException().isThrownBy(() -> recorder.invoke(1, "one too many"));
    }

    @Test
    void an_invocation_ends_once() {
        PendingOperation<String, Integer> operation = recorder.invoke(1, "a");
        operation.unknown();

        assertThatIllegalStateException().isThrownBy(() -> operation.completed(1));
    }

    @Test
    void another_thread_is_rejected() throws InterruptedException {
        recorder.invoke(1, "a");
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        Thread other = new Thread(() -> recorder.invoke(2, "b"));
        other.setUncaughtExceptionHandler((thread, throwable) -> thrown.set(throwable));
        other.start();
        other.join();

        assertThat(thrown.get()).isInstanceOf(IllegalStateException.class);
    }

    private static List<String> events(OperationHistory<?, ?> history) {
        return OperationHistoryTest.events(history);
    }
}
