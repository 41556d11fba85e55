package dev.pharos.server.api.gateway;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.common.io.Closeables;
import com.google.protobuf.Message;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.ReadCost;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.server.network.ResponseLimits;
import dev.pharos.server.network.ResponseLimits.DetachableResponse;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.grpc.Metadata;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the responses of gateway calls to JSON. A short response is converted at once. A longer one waits until its
 * tenant has memory for the text, and is then converted on a reader thread, one pair or event at a time. A long range
 * is only read from the store at that point, so it needs no memory while it waits. Thread-safe.
 */
public final class JsonResponseEncoder {
    /** Converting a response of this size takes about a millisecond, which is acceptable on an event loop. */
    private static final int MAX_INLINE_BYTES = 64 * 1024;

    /** The size of the text per byte of a message with short keys. The charge is corrected after the conversion. */
    private static final long TEXT_FACTOR = 3;

    private final Function<Metadata, Tenant> tenants;
    private final ResponseLimits limits;
    private final FairBudget heap;

    /**
     * Creates the encoder.
     *
     * @param tenants identifies the tenant by the headers of a call
     * @param limits the reader threads, and the native memory for the text
     * @param heap is charged for responses that have been built but are not converted yet
     */
    public JsonResponseEncoder(Function<Metadata, Tenant> tenants, ResponseLimits limits, FairBudget heap) {
        this.tenants = tenants;
        this.limits = limits;
        this.heap = heap;
    }

    /**
     * The text of a response.
     *
     * @param onSent must run when the text has been sent or dropped
     */
    record Text(ByteBuf bytes, Runnable onSent) {
        void drop() {
            bytes.release();
            onSent.run();
        }
    }

    /**
     * What the responses of one call have in common.
     *
     * @param mayWaitIndefinitely true for a stream, whose service limits the responses that wait
     */
    record Call(
            Metadata headers,
            Message prototype,
            GatewayJson.Format format,
            EventExecutor loop,
            boolean mayWaitIndefinitely) {}

    /**
     * Starts to convert a response. Call it on the event loop of the call, which also completes the future and is the
     * only thread that may cancel it.
     *
     * @param response the encoded message, which the caller may close afterwards
     * @return fails with a {@link RequestRejectedException} if there is no memory for the text
     */
    CompletableFuture<Text> encode(Call call, InputStream response) throws IOException {
        int bytes = response.available();
        if (bytes <= ResponseMemoryBudget.UNCOUNTED_BYTES) {
            return CompletableFuture.completedFuture(new Text(convertInline(call, response), () -> {}));
        }
        Tenant tenant = tenants.apply(call.headers());
        Account textMemory = limits.responseMemory().open(tenant, this);
        if (bytes <= MAX_INLINE_BYTES && textMemory.tryCharge(TEXT_FACTOR * bytes)) {
            try {
                return CompletableFuture.completedFuture(new Text(convertInline(call, response), textMemory::close));
            } catch (IOException | RuntimeException | OutOfMemoryError failure) {
                textMemory.close();
                throw failure;
            }
        }
        if (TEXT_FACTOR * bytes > limits.responseMemory().maxChargeBytes()) {
            return CompletableFuture.failedFuture(ReadCost.tooLarge(
                    TEXT_FACTOR * bytes, limits.responseMemory().maxChargeBytes()));
        }
        return new Conversion(call, response, textMemory).start();
    }

    private static ByteBuf convertInline(Call call, InputStream response) throws IOException {
        return call.format().encode(call.prototype().getParserForType().parseFrom(GatewayJson.decoderOf(response)));
    }

    /** A response that waits for memory and for a reader thread. Owned by the event loop of its call. */
    private final class Conversion {
        private final Call call;
        private final int bytes;
        private final InputStream source;
        private final Account sourceMemory;
        private final Account textMemory;
        private final CompletableFuture<Text> result = new CompletableFuture<>();
        private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(5), Duration.ofMillis(500));
        private final long deadlineNanos = System.nanoTime() + limits.timeout().toNanos();

        /** Null while a reader thread has the source. */
        private @Nullable Future<?> nextAttempt;

        Conversion(Call call, InputStream response, Account textMemory) throws IOException {
            this.call = call;
            this.bytes = response.available();
            this.textMemory = textMemory;
            this.sourceMemory = heap.open(textMemory.tenant(), JsonResponseEncoder.this)
                    .evictableBy(() -> call.loop().execute(this::giveUp));
            // The service has admitted this memory, but its charge ends with the gRPC call.
            if (response instanceof DetachableResponse detachable) {
                sourceMemory.charge(detachable.heapBytes());
                this.source = detachable.detach();
            } else {
                sourceMemory.charge(bytes);
                this.source = new ByteArrayInputStream(response.readAllBytes());
            }
        }

        CompletableFuture<Text> start() {
            whenDone(result, (text, failure) -> {
                if (nextAttempt != null) {
                    nextAttempt.cancel(false);
                    releaseSource();
                }
            });
            attempt();
            return result;
        }

        /** Other calls free memory without notifying this one, so it polls. */
        private void attempt() {
            nextAttempt = null;
            if (!tryStartReader()) {
                nextAttempt =
                        call.loop().schedule(this::attempt, backoff.nextDelay().toNanos(), TimeUnit.NANOSECONDS);
                if (!call.mayWaitIndefinitely() && System.nanoTime() - deadlineNanos > 0) {
                    giveUp();
                }
            }
        }

        private boolean tryStartReader() {
            if (!textMemory.tryCharge(TEXT_FACTOR * bytes)) {
                return false;
            }
            try {
                whenDone(
                        CompletableFuture.supplyAsync(
                                this::convert, limits.worker().of(textMemory.tenant())),
                        this::onConverted,
                        call.loop());
                return true;
            } catch (RejectedExecutionException busy) {
                textMemory.release(TEXT_FACTOR * bytes);
                return false;
            }
        }

        private void giveUp() {
            result.completeExceptionally(new RequestRejectedException(
                    EtcdError.TOO_MANY_REQUESTS,
                    textMemory.tenant() + " has used up its share of the memory for unsent responses"));
        }

        /** Runs on a reader thread. */
        private @Nullable ByteBuf convert() {
            try {
                return result.isDone() ? null : call.format().encode(source, call.prototype());
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            } finally {
                releaseSource();
            }
        }

        private void releaseSource() {
            Closeables.closeQuietly(source);
            sourceMemory.close();
        }

        private void onConverted(@Nullable ByteBuf converted, @Nullable Throwable failure) {
            if (converted == null) {
                textMemory.close();
                if (failure != null) {
                    result.completeExceptionally(failure);
                }
                return;
            }
            textMemory.charge(converted.capacity() - TEXT_FACTOR * bytes);
            Text text = new Text(converted, textMemory::close);
            if (!result.complete(text)) {
                text.drop();
            }
        }
    }
}
