package dev.pharos.server.cluster.peer.connection;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends periodic probes to a member, to measure the round-trip time and the clock difference. Owned by an event loop.
 */
final class Prober {
    private final PeerConnectionContext context;
    private final long member;
    private final PeerAddressRotation addresses;
    private final EventLoop loop;
    private final PeerHttpRequest requests;
    private @Nullable ScheduledFuture<?> schedule;

    Prober(PeerConnectionContext context, long member, PeerAddressRotation addresses) {
        this.context = context;
        this.member = member;
        this.addresses = addresses;
        this.loop = context.dialer().nextLoop();
        this.requests = new PeerHttpRequest(context, loop);
    }

    void start() {
        long nanos = context.options().probeInterval().toNanos();
        loop.execute(() -> schedule = loop.scheduleWithFixedDelay(this::probe, nanos, nanos, TimeUnit.NANOSECONDS));
    }

    void close() {
        loop.execute(() -> {
            if (schedule != null) {
                schedule.cancel(false);
            }
        });
    }

    private void probe() {
        addresses
                .current()
                .ifPresent(url -> requests.probe(url, response -> {
                    Instant now = Instant.now();
                    if (response.status() == 200) {
                        reportResult(response, now);
                    } else {
                        context.listener().probeFailed(member, response.reason());
                    }
                }));
    }

    private void reportResult(PeerResponse response, Instant now) {
        try {
            String remoteTime = JsonParser.parseString(response.text())
                    .getAsJsonObject()
                    .get("Now")
                    .getAsString();
            Instant localTime = now.minus(response.took().dividedBy(2));
            Duration clockDifference =
                    Duration.between(localTime, OffsetDateTime.parse(remoteTime).toInstant());
            context.listener().probed(member, response.took(), clockDifference);
        } catch (JsonParseException
                | IllegalStateException
                | UnsupportedOperationException
                | NullPointerException
                | DateTimeParseException malformed) {
            context.listener().probeFailed(member, "the response is malformed: " + malformed.getMessage());
        }
    }
}
