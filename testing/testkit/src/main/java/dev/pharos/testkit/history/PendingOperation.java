package dev.pharos.testkit.history;

/**
 * A recorded operation that has not returned yet. Call exactly one of {@link #completed}, {@link #failed} and
 * {@link #unknown} when it ends. Without such a call, its outcome counts as unknown.
 */
public final class PendingOperation<I, O> {
    private enum Phase {
        PENDING,
        COMPLETED,
        FAILED,
        UNKNOWN
    }

    private final HistoryRecorder<I, O> recorder;
    private final int position;
    private RecordedOperation<I, O> operation;
    private Phase phase = Phase.PENDING;

    PendingOperation(HistoryRecorder<I, O> recorder, int position, RecordedOperation<I, O> operation) {
        this.recorder = recorder;
        this.position = position;
        this.operation = operation;
    }

    /** The client has received the response. */
    public void completed(O output) {
        end(Phase.COMPLETED);
        long returnedAt = recorder.returned(this);
        operation = RecordedOperation.completed(
                operation.client(), operation.input(), operation.invokedAt(), returnedAt, output);
    }

    /** The request was certainly not executed and never will be. The history doesn't contain it. */
    public void failed() {
        end(Phase.FAILED);
    }

    /** The client gave up and doesn't know whether the request was or will be executed. */
    public void unknown() {
        end(Phase.UNKNOWN);
    }

    private void end(Phase end) {
        recorder.assertOwner();
        if (phase != Phase.PENDING) {
            throw new IllegalStateException(operation + " has already ended as " + phase);
        }
        phase = end;
    }

    int position() {
        return position;
    }

    boolean hasFailed() {
        return phase == Phase.FAILED;
    }

    RecordedOperation<I, O> operation() {
        return operation;
    }
}
