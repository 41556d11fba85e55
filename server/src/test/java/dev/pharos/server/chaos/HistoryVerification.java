package dev.pharos.server.chaos;

import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.RecordedOperation;
import dev.pharos.testkit.linearizability.LinearizabilityChecker;
import dev.pharos.testkit.linearizability.LinearizabilityResult;
import dev.pharos.testkit.linearizability.SearchBudget;
import dev.pharos.testkit.linearizability.models.MapInput;
import dev.pharos.testkit.linearizability.models.MapModel;
import dev.pharos.testkit.linearizability.models.MapOutput;
import dev.pharos.testkit.linearizability.models.MapOutput.Observed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Checks the results that clients got, in two ways: for linearizability, and against the revisions of the store. */
final class HistoryVerification {
    private static final SearchBudget BUDGET = SearchBudget.configurations(3_000_000);

    private final List<RecordedOperation<MapInput<String, String>, ClientOperationResult>> operations =
            new ArrayList<>();
    private final List<String> broken = new ArrayList<>();

    HistoryVerification(List<OperationHistory<MapInput<String, String>, ClientOperationResult>> histories) {
        histories.forEach(history -> operations.addAll(history.operations()));
        operations.sort(Comparator.comparingLong(RecordedOperation::invokedAt));
    }

    /** Leaves out writes with an unknown outcome that are missing in the history of the store. */
    HistoryVerification withoutTheUnwritten(ServerHistory serverHistory) {
        operations.removeIf(operation -> operation.isUnknown()
                && operation
                        .input()
                        .installs()
                        .filter(binding -> binding.value().isPresent())
                        .filter(binding -> !serverHistory.wasPut(
                                binding.key(), binding.value().orElseThrow()))
                        .isPresent());
        return this;
    }

    int operations() {
        return operations.size();
    }

    long unknown() {
        return operations.stream().filter(RecordedOperation::isUnknown).count();
    }

    /** Checks for linearizability, without using revisions. Returns a description of each problem. */
    List<String> linearizability() {
        LinearizabilityResult<MapInput<String, String>, MapOutput<String, String>> linearizabilityResult =
                linearizabilityResult();
        return linearizabilityResult.isLinearizable() ? List.of() : List.of(linearizabilityResult.describe());
    }

    LinearizabilityResult<MapInput<String, String>, MapOutput<String, String>> linearizabilityResult() {
        List<RecordedOperation<MapInput<String, String>, MapOutput<String, String>>> plain = new ArrayList<>();
        for (var one : operations) {
            plain.add(new RecordedOperation<>(
                    one.client(),
                    one.input(),
                    one.invokedAt(),
                    one.returnedAt(),
                    one.output().map(ClientOperationResult::output)));
        }
        return new LinearizabilityChecker<>(new MapModel<String, String>(), BUDGET).check(OperationHistory.of(plain));
    }

    /**
     * Checks that the revisions in the responses order the operations correctly. Returns a description of each problem.
     */
    List<String> revisions(ServerHistory serverHistory) {
        for (var operation : operations) {
            operation.output().ifPresent(operationResult -> compare(operation.input(), operationResult, serverHistory));
        }
        checkRealTime();
        return broken;
    }

    private void compare(
            MapInput<String, String> input, ClientOperationResult operationResult, ServerHistory serverHistory) {
        if (operationResult.revision() > serverHistory.revision()) {
            broken.add(input + " answered " + operationResult + ", and the store is at " + serverHistory.revision());
        }
        String key = input.keys().iterator().next();
        long looked = operationResult.changed() ? operationResult.revision() - 1 : operationResult.revision();
        boolean isRight = !(operationResult.output() instanceof Observed<String, String> found)
                || found.value().equals(serverHistory.valueAt(key, looked));
        if (!isRight) {
            broken.add(
                    input + " answered " + operationResult + ", but there was " + serverHistory.valueAt(key, looked));
        }
        if (input instanceof MapInput.CompareAndSet<String, String> swap) {
            boolean holds = serverHistory.valueAt(key, looked).equals(swap.expected());
            if (holds != operationResult.changed()) {
                broken.add(input + " answered " + operationResult + ", but there was "
                        + serverHistory.valueAt(key, looked));
            }
        }
    }

    /** An operation must not see an older revision than any response that arrived before it began. */
    private void checkRealTime() {
        List<RecordedOperation<MapInput<String, String>, ClientOperationResult>> returned = new ArrayList<>(operations);
        returned.removeIf(RecordedOperation::isUnknown);
        returned.sort(Comparator.comparingLong(RecordedOperation::returnedAt));
        int next = 0;
        long told = 0;
        for (var operation : operations) {
            while (next < returned.size() && returned.get(next).returnedAt() < operation.invokedAt()) {
                told = Math.max(
                        told, returned.get(next++).output().orElseThrow().revision());
            }
            if (!operation.isUnknown()) {
                ClientOperationResult operationResult = operation.output().orElseThrow();
                if (operationResult.revision() < told
                        || (operationResult.revision() == told && operationResult.changed())) {
                    broken.add(operation + " although " + told + " was told before");
                }
            }
        }
    }
}
