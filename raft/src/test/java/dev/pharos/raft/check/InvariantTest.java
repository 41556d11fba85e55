package dev.pharos.raft.check;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.check.Invariant.InvariantViolationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InvariantTest {
    @Test
    void a_true_condition_passes() {
        assertThatCode(() -> {
                    Invariant.check(true, "fact");
                    Invariant.check(true, "fact", 1);
                    Invariant.check(true, "fact", 1, 2);
                })
                .doesNotThrowAnyException();
    }

    @Test
    void a_violation_reports_the_condition_and_its_values() {
        assertThatThrownBy(() -> Invariant.check(false, "fact"))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessage("invariant violated: fact");
        assertThatThrownBy(() -> Invariant.check(false, "fact", 7)).hasMessage("invariant violated: fact (7)");
        assertThatThrownBy(() -> Invariant.check(false, "fact", 7, -8)).hasMessage("invariant violated: fact (7, -8)");
    }

    @Test
    void the_first_thread_becomes_the_owner_and_others_are_rejected() {
        OwnerThread owner = new OwnerThread("the thing");
        owner.check();
        owner.check();
        CompletableFuture<Void> elsewhere = CompletableFuture.runAsync(owner::check);
        assertThatThrownBy(elsewhere::join)
                .cause()
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageStartingWith("invariant violated: the thing is owned by thread "
                        + Thread.currentThread().getName() + ", but was used by ");
    }

    @Test
    void released_object_belongs_to_the_next_caller() {
        OwnerThread owner = new OwnerThread("the thing");
        owner.check();
        owner.release();
        CompletableFuture.runAsync(owner::check).join();
        assertThatThrownBy(owner::check).isInstanceOf(InvariantViolationException.class);
    }
}
