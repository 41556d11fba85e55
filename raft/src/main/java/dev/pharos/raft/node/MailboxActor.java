package dev.pharos.raft.node;

import java.util.ArrayList;
import java.util.List;

/**
 * An actor: it receives work through a mailbox and processes it in batches, one turn at a time. An
 * {@link ActorPool} runs it; simulations call it directly.
 */
abstract class MailboxActor<T> {
    private final Mailbox<T> mailbox;
    private final int maxAtOnce;
    private final String name;
    private final List<T> batch = new ArrayList<>();

    MailboxActor(String name, Mailbox<T> mailbox, int maxAtOnce) {
        this.name = name;
        this.mailbox = mailbox;
        this.maxAtOnce = maxAtOnce;
    }

    final Mailbox<T> mailbox() {
        return mailbox;
    }

    final boolean hasWork() {
        return !mailbox.isEmpty();
    }

    /** Processes the work that is in the mailbox. */
    final void turn() {
        batch.clear();
        mailbox.drainTo(batch, maxAtOnce);
        take(batch);
    }

    abstract void take(List<T> work);

    /** Called after the last turn. */
    void ended() {}

    @Override
    public String toString() {
        return name;
    }
}
