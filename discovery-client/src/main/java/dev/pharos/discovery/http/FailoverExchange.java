package dev.pharos.discovery.http;

import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.PickedInstance;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.loadbalancer.WeightedInstance;
import dev.pharos.wire.internal.CompletionCause;
import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sends a request to an instance, and as long as that is allowed to another one, until one responds.
 *
 * <p>Only one attempt runs at a time; the thread that completes it starts the next one.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
final class FailoverExchange<T> {
    private static final int MAX_ATTEMPTS = 3;

    /**
     * How long a request waits for the registry's first answer, unless its own timeout is shorter. It fails earlier if
     * the registry turns out to be unreachable. The value is that high for programs that get hardly any CPU time.
     */
    private static final Duration INITIAL_TIMEOUT = Duration.ofSeconds(30);

    private static final int SERVER_ERROR = 500;

    private final ServiceHttpRequest httpRequest;
    private final ServiceLoadBalancer balancer;
    private final Predicate<Throwable> isRetryable;
    private final Function<HttpRequest, CompletableFuture<HttpResponse<T>>> sender;
    private final Set<String> tried = new HashSet<>();
    private final CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();

    FailoverExchange(
            ServiceHttpRequest httpRequest,
            ServiceLoadBalancer balancer,
            Predicate<Throwable> isRetryable,
            Function<HttpRequest, CompletableFuture<HttpResponse<T>>> sender) {
        this.httpRequest = httpRequest;
        this.balancer = balancer;
        this.isRetryable = isRetryable;
        this.sender = sender;
    }

    CompletableFuture<HttpResponse<T>> start(ServiceView view) {
        Duration timeout = httpRequest
                .timeLeft()
                .filter(left -> left.compareTo(INITIAL_TIMEOUT) < 0)
                .orElse(INITIAL_TIMEOUT);
        view.whenAvailable(timeout).whenComplete((snapshot, failure) -> {
            if (failure == null) {
                sendToNext(() -> view.explain().thenAccept(this::failUnavailable));
            } else {
                failUnavailable(CompletionCause.of(failure));
            }
        });
        return result;
    }

    private void failUnavailable(Throwable cause) {
        ConnectException exception = new ConnectException(cause.getMessage());
        exception.initCause(cause);
        result.completeExceptionally(exception);
    }

    /** @param otherwise called if there is no other instance */
    private void sendToNext(Runnable otherwise) {
        Optional<WeightedInstance> next = tried.isEmpty()
                ? balancer.choose(LoadBalancingStrategy.minLoaded())
                : balancer.chooseAmong(instance -> !tried.contains(instance.id()));
        next.ifPresentOrElse(this::send, otherwise);
    }

    private void send(WeightedInstance instance) {
        tried.add(instance.instance().id());
        PickedInstance pick = balancer.startCall(instance);
        CompletableFuture<HttpResponse<T>> sent;
        try {
            sent = sender.apply(httpRequest.forInstance(instance.instance()));
        } catch (RuntimeException invalid) {
            pick.cancelled();
            result.completeExceptionally(invalid);
            return;
        }
        result.whenComplete((response, failure) -> sent.cancel(true));
        sent.whenComplete((response, failure) -> {
            if (result.isDone()) {
                pick.cancelled();
            } else if (failure == null) {
                complete(response, pick);
            } else {
                pick.failed();
                failOver(CompletionCause.of(failure));
            }
        });
    }

    private void complete(HttpResponse<T> response, PickedInstance pick) {
        if (response.statusCode() >= SERVER_ERROR) {
            pick.failed();
        } else {
            pick.succeeded();
        }
        result.complete(response);
    }

    private void failOver(Throwable failure) {
        boolean hasTime =
                httpRequest.timeLeft().filter(left -> left.toMillis() <= 0).isEmpty();
        if (hasTime && tried.size() < MAX_ATTEMPTS && isRetryable.test(failure)) {
            sendToNext(() -> result.completeExceptionally(failure));
        } else {
            result.completeExceptionally(failure);
        }
    }
}
