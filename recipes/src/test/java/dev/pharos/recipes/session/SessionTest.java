package dev.pharos.recipes.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.recipes.OwnServerTestBase;
import dev.pharos.testkit.await.Await;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class SessionTest extends OwnServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(5);

    private static final class RecordingSessionListener implements SessionListener {
        private final BlockingQueue<KeepAliveLease> leases = new LinkedBlockingQueue<>();
        private final BlockingQueue<LeaseLossReason> losses = new LinkedBlockingQueue<>();
        private final CountDownLatch end = new CountDownLatch(1);

        @Override
        public void onLeaseGranted(KeepAliveLease lease) {
            leases.add(lease);
        }

        @Override
        public void onLeaseLost(KeepAliveLease lease, LeaseLossReason reason) {
            losses.add(reason);
        }

        @Override
        public void onSessionEnded() {
            end.countDown();
        }
    }

    @Test
    void a_listener_that_is_added_while_the_lease_arrives_is_told_once() {
        for (int round = 0; round < 30; round++) {
            try (Session session = Session.openRecovering(client, Duration.ofMinutes(1))) {
                AtomicInteger untold = new AtomicInteger();
                SessionListener listener = new SessionListener() {
                    @Override
                    public void onLeaseGranted(KeepAliveLease granted) {
                        untold.decrementAndGet();
                    }

                    @Override
                    public void onLeaseLost(KeepAliveLease lost, LeaseLossReason reason) {}
                };
                CompletableFuture<?> granted = session.leaseAsync();
                for (int added = 0; added < 100_000 && !granted.isDone(); added++) {
                    untold.incrementAndGet();
                    session.addListener(listener);
                }
                Await.until(() -> untold.get() == 0);
            }
        }
    }

    @Test
    void keys_bound_to_a_session_are_deleted_with_it() {
        try (Session session = Session.open(client, TTL)) {
            client.kv().put(Put.of("a", "1").withLease(session.lease().id()));
            assertThat(session.state()).isEqualTo(LeaseState.HELD);
        }
        client.kv().put("later", "1");
        assertThat(client.kv().get("a")).isEmpty();
    }

    @Test
    void a_session_ends_with_its_lease() throws InterruptedException {
        try (Session session = Session.open(client, TTL)) {
            RecordingSessionListener listener = new RecordingSessionListener();
            session.addListener(listener);
            client.leases().revoke(listener.leases.take().id());
            assertThat(listener.losses.take()).isEqualTo(LeaseLossReason.EXPIRED_OR_REVOKED);
            assertThat(session.state()).isEqualTo(LeaseState.LOST);
            assertThatThrownBy(session::lease).isInstanceOf(SessionLostException.class);
        }
    }

    @Test
    void a_session_ends_with_its_client() throws InterruptedException {
        Client other = orders.connect();
        Session session = Session.openRecovering(other, TTL);
        RecordingSessionListener listener = new RecordingSessionListener();
        session.addListener(listener);
        listener.leases.take();
        other.close();
        listener.end.await();
        assertThatThrownBy(session::lease).isInstanceOf(SessionLostException.class);
    }

    @Test
    void a_session_that_never_had_a_lease_ends_with_its_client_too() throws InterruptedException {
        cluster.member(0).stop();
        Client other = orders.connect();
        Session session = Session.openRecovering(other, TTL);
        RecordingSessionListener listener = new RecordingSessionListener();
        session.addListener(listener);
        other.close();
        listener.end.await();
        assertThatThrownBy(session.leaseAsync()::join).hasCauseInstanceOf(SessionLostException.class);
    }

    @Test
    void a_recovering_session_gets_another_lease() throws InterruptedException {
        try (Session session = Session.openRecovering(client, TTL)) {
            RecordingSessionListener listener = new RecordingSessionListener();
            session.addListener(listener);
            KeepAliveLease first = listener.leases.take();
            client.leases().revoke(first.id());
            KeepAliveLease second = listener.leases.take();
            assertThat(second.id()).isNotEqualTo(first.id());
            assertThat(session.lease()).isSameAs(second);
        }
    }

    @Test
    void a_recovering_session_can_be_opened_without_a_server() throws InterruptedException {
        cluster.member(0).stop();
        try (Session session = Session.openRecovering(client, TTL)) {
            assertThat(session.state()).isEqualTo(LeaseState.LOST);
            cluster.member(0).start();
            assertThat(session.leaseAsync().join().state()).isEqualTo(LeaseState.HELD);
        }
    }

    @Test
    void waiting_for_a_lease_fails_when_the_session_is_closed() {
        cluster.member(0).stop();
        Session session = Session.openRecovering(client, TTL);
        var next = session.leaseAsync();
        session.close();
        assertThatThrownBy(next::join).hasCauseInstanceOf(SessionLostException.class);
    }
}
