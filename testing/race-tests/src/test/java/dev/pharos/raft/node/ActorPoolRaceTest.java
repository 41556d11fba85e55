package dev.pharos.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pharos.races.Race;
import dev.pharos.raft.node.ActorPool.MailboxActor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class ActorPoolRaceTest {
    @Test
    void work_that_arrives_while_a_turn_ends_is_processed_once() {
        Race.explore(500, () -> {
            RecordingActor actor = new RecordingActor();
            List<Throwable> failures = new CopyOnWriteArrayList<>();
            ActorPool pool = new ActorPool("", List.of(actor), failures::add);
            actor.mailbox().offerQuietly("first");

            Runnable addWork = () -> {
                actor.mailbox().put("second");
                // Closing wakes the actor, which would hide a lost wake-up.
                actor.awaitItems(2);
                pool.close();
            };
            return new Race(pool::start, addWork, () -> {
                assertEquals(List.of(), failures);
                assertEquals(List.of("first", "second"), actor.items);
            });
        });
    }

    private static final class RecordingActor extends MailboxActor<String> {
        final List<String> items = new ArrayList<>();

        RecordingActor() {
            super("recorder", new Mailbox<>(2), 2);
        }

        @Override
        synchronized void take(List<String> work) {
            items.addAll(work);
            notifyAll();
        }

        synchronized void awaitItems(int count) {
            try {
                while (items.size() < count) {
                    wait();
                }
            } catch (InterruptedException interruption) {
                throw new AssertionError(interruption);
            }
        }
    }
}
