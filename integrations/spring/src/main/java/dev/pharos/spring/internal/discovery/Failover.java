package dev.pharos.spring.internal.discovery;

import com.google.common.base.Throwables;
import dev.pharos.discovery.loadbalancer.BalancedCall;
import dev.pharos.discovery.loadbalancer.BalancedCall.Result;
import dev.pharos.wire.internal.Reachability;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * Runs the attempts of a {@link BalancedCall} for Spring's HTTP clients. Each attempt passes through Spring Cloud's own
 * code, so that its hints, transformers and metrics keep working. The call reaches the {@link WeightedLoadBalancer}
 * through the thread or the Reactor context. If another load balancer serves the request, there is only one attempt.
 */
final class Failover {
    private static final ThreadLocal<@Nullable BalancedCall> CURRENT = new ThreadLocal<>();

    private Failover() {}

    /** One attempt of a blocking client. */
    interface Sender<T> {
        T send() throws IOException;
    }

    /** Reads the status, for which some clients first wait for the response. */
    interface StatusReader<T> {
        int statusOf(T response) throws IOException;
    }

    /** @param isReplayable whether the body, if there is one, can be sent again */
    static BalancedCall newCall(String method, URI url, boolean isReplayable) {
        return BalancedCall.http(method, url, isReplayable && BalancedCall.SAFE_METHODS.contains(method));
    }

    /** Takes the call for which this thread is choosing an instance, so that a nested request does not find it. */
    static Optional<BalancedCall> takeCallOfThread() {
        BalancedCall call = CURRENT.get();
        CURRENT.remove();
        return Optional.ofNullable(call);
    }

    /** Takes the call for which a reactive client is choosing an instance. */
    static Optional<BalancedCall> takeCall(ContextView context) {
        return context.<AtomicReference<@Nullable BalancedCall>>getOrEmpty(Failover.class)
                .map(slot -> slot.getAndSet(null));
    }

    static <T> T blocking(BalancedCall call, Sender<T> sender, StatusReader<T> reader, Consumer<T> discard)
            throws IOException {
        while (true) {
            T response = null;
            CURRENT.set(call);
            try {
                response = sender.send();
                if (!call.finish(Result.ofHttpStatus(reader.statusOf(response)))) {
                    T accepted = response;
                    response = null;
                    return accepted;
                }
            } catch (IOException | RuntimeException failure) {
                if (!call.finish(confirmed(resultOf(failure), call))) {
                    throw failure;
                }
            } finally {
                CURRENT.remove();
                call.cancel();
                if (response != null) {
                    discard.accept(response);
                }
            }
        }
    }

    /** @param attempt makes one attempt for each subscription */
    static <T> Mono<T> reactive(BalancedCall call, Mono<T> attempt, ToIntFunction<T> status, Consumer<T> discard) {
        Mono<T> next = Mono.defer(() -> reactive(call, attempt, status, discard));
        return attempt.contextWrite(context -> context.put(Failover.class, new AtomicReference<>(call)))
                .map(response -> {
                    if (!call.finish(Result.ofHttpStatus(status.applyAsInt(response)))) {
                        return Mono.just(response);
                    }
                    discard.accept(response);
                    return next;
                })
                .onErrorResume(failure -> confirmedLater(resultOf(failure), call)
                        .map(result -> call.finish(result) ? next : Mono.<T>error(failure)))
                .flatMap(Function.identity())
                .doFinally(signal -> call.close());
    }

    /** Classifies the exceptions of the JDK's clients, Apache HttpClient, OkHttp, Jetty and Reactor Netty. */
    static Result resultOf(Throwable failure) {
        List<Throwable> causes = Throwables.getCausalChain(failure);
        if (Thread.currentThread().isInterrupted()
                || causes.stream().anyMatch(InterruptedException.class::isInstance)) {
            return Result.CANCELLED;
        }
        if (causes.stream().anyMatch(Failover::isConnectFailure)) {
            return causes.stream().anyMatch(Failover::followsEarlierRequest) ? Result.BROKEN : Result.NOT_SENT;
        }
        if (causes.stream().anyMatch(Failover::isTimeout)) {
            return Result.TIMED_OUT;
        }
        // An interceptor may have turned an error response into an exception.
        return causes.stream().anyMatch(IOException.class::isInstance) ? Result.BROKEN : Result.FINAL_ERROR;
    }

    private static boolean isConnectFailure(Throwable cause) {
        return cause instanceof ConnectException
                || cause instanceof UnknownHostException
                || cause instanceof NoRouteToHostException
                || cause.getClass().getSimpleName().endsWith("ConnectTimeoutException")
                || (cause instanceof SocketTimeoutException
                        && StringUtils.startsWithIgnoreCase(cause.getMessage(), "connect time"));
    }

    private static boolean isTimeout(Throwable cause) {
        // Spring implements the read timeout of the JDK's client by cancelling the request.
        return cause instanceof InterruptedIOException
                || cause instanceof CancellationException
                || cause.getClass().getSimpleName().endsWith("TimeoutException");
    }

    /** HttpURLConnection and OkHttp connect again by themselves if a connection breaks after a request was sent. */
    private static boolean followsEarlierRequest(Throwable cause) {
        return Arrays.stream(cause.getSuppressed())
                        .anyMatch(other -> other instanceof IOException && !isConnectFailure(other))
                || Arrays.stream(cause.getStackTrace())
                        .map(StackTraceElement::getMethodName)
                        .anyMatch(method -> method.startsWith("parseHTTP") || method.startsWith("followRedirect"));
    }

    /** If the instance accepts connections, the failed connection was another one, such as that of a redirect. */
    private static Result confirmed(Result result, BalancedCall call) {
        boolean isContradicted = result == Result.NOT_SENT
                && call.instance()
                        .map(PharosServiceInstance::new)
                        .filter(instance ->
                                Reachability.of(instance.getHost(), instance.getPort()) == Reachability.ACCEPTS)
                        .isPresent();
        return isContradicted ? Result.BROKEN : result;
    }

    private static Mono<Result> confirmedLater(Result result, BalancedCall call) {
        return result == Result.NOT_SENT
                ? Mono.fromSupplier(() -> confirmed(result, call)).subscribeOn(Schedulers.boundedElastic())
                : Mono.just(result);
    }
}
