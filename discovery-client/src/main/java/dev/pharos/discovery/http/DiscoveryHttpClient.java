package dev.pharos.discovery.http;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.discovery.catalog.ServiceLocator;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.BalancedCall;
import dev.pharos.discovery.loadbalancer.BalancedCall.Result;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Reachability;
import java.io.IOException;
import java.net.Authenticator;
import java.net.ConnectException;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.net.http.HttpResponse.ResponseInfo;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/**
 * An {@link HttpClient} that resolves the host of a URL as the name of a service and balances the requests.
 *
 * <pre>{@code
 * HttpClient http = DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), discovery);
 * http.send(HttpRequest.newBuilder(URI.create("http://orders/open?page=2")).build(), BodyHandlers.ofString());
 * }</pre>
 *
 * <p><b>Guarantee.</b> A request goes to an available instance. If the connection cannot be established, nothing was
 * sent, and the request goes to another instance. A GET or HEAD request is also repeated at another instance after a
 * server error or a broken connection, within a retry budget. Other requests are never sent twice, unless
 * {@link #withIdempotentRetries} allows that. The timeout of a request covers all attempts together.
 *
 * <p><b>Limit.</b> A request that cannot be repeated fails if its instance crashes while processing it. The request
 * goes to the port that is named after the URL's scheme, or to the main port if there is no such port. Certificates are
 * verified against the host of the instance.
 *
 * <p>This class is thread-safe. The wrapped client sends the requests, and the caller still owns that client.
 */
public final class DiscoveryHttpClient extends HttpClient {
    /** Methods that are safe to repeat (RFC 9110, 9.2.2). */
    private static final Set<String> IDEMPOTENT_METHODS = Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

    private static final Executor PROBES = CallbackThreadPool.create();

    private final HttpClient client;
    private final ServiceLocator locator;
    private final Predicate<ServiceInstance> filter;

    /** The methods that are retried at another instance even if the request may have been sent. */
    private final Set<String> retriedMethods;

    private final Map<String, ServiceLoadBalancer> balancers = new ConcurrentHashMap<>();

    private DiscoveryHttpClient(
            HttpClient client, ServiceLocator locator, Predicate<ServiceInstance> filter, Set<String> retriedMethods) {
        this.client = client;
        this.locator = locator;
        this.filter = filter;
        this.retriedMethods = retriedMethods;
    }

    /** Creates a client on top of an {@link HttpClient}. */
    public static DiscoveryHttpClient wrap(HttpClient client, ServiceLocator locator) {
        return new DiscoveryHttpClient(client, locator, any -> true, BalancedCall.SAFE_METHODS);
    }

    /**
     * Returns a client that calls only instances that match the filter (see
     * {@link dev.pharos.discovery.model.InstanceFilters}). Reuse the returned client, because it learns which instances
     * fail.
     */
    public DiscoveryHttpClient withFilter(Predicate<ServiceInstance> other) {
        return new DiscoveryHttpClient(client, locator, filter.and(other), retriedMethods);
    }

    /**
     * Returns a client that repeats failed OPTIONS, TRACE, PUT and DELETE requests as it repeats GET and HEAD requests.
     * Reuse the returned client, because it learns which instances fail.
     */
    public DiscoveryHttpClient withIdempotentRetries() {
        return new DiscoveryHttpClient(client, locator, filter, IDEMPOTENT_METHODS);
    }

    @Override
    public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<T>> response = sendAsync(request, handler);
        try {
            return response.get();
        } catch (InterruptedException interruption) {
            response.cancel(true);
            throw interruption;
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            throw withCallerTrace(cause == null ? failed : CompletionCause.of(cause));
        }
    }

    /** Creates an exception with the caller's stack trace and the original one as its cause. */
    private static IOException withCallerTrace(Throwable cause) {
        String message = cause.getMessage();
        IOException exception;
        if (cause instanceof ConnectException) {
            exception = new ConnectException(message);
        } else if (cause instanceof HttpConnectTimeoutException) {
            exception = new HttpConnectTimeoutException(message);
        } else if (cause instanceof HttpTimeoutException) {
            exception = new HttpTimeoutException(message);
        } else {
            exception = new IOException(message);
        }
        exception.initCause(cause);
        return exception;
    }

    /** Sends the request asynchronously. Cancelling the future cancels the request. */
    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, BodyHandler<T> handler) {
        return new FailoverExchange<>(request, handler, client::sendAsync).start();
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushes) {
        return new FailoverExchange<>(request, handler, (resolved, body) -> client.sendAsync(resolved, body, pushes))
                .start();
    }

    @Override
    public String toString() {
        return "DiscoveryHttpClient of " + locator + ", called services: " + new TreeSet<>(balancers.keySet());
    }

    @Override
    public Optional<CookieHandler> cookieHandler() {
        return client.cookieHandler();
    }

    @Override
    public Optional<Duration> connectTimeout() {
        return client.connectTimeout();
    }

    @Override
    public Redirect followRedirects() {
        return client.followRedirects();
    }

    @Override
    public Optional<ProxySelector> proxy() {
        return client.proxy();
    }

    @Override
    public SSLContext sslContext() {
        return client.sslContext();
    }

    @Override
    public SSLParameters sslParameters() {
        return client.sslParameters();
    }

    @Override
    public Optional<Authenticator> authenticator() {
        return client.authenticator();
    }

    @Override
    public Version version() {
        return client.version();
    }

    @Override
    public Optional<Executor> executor() {
        return client.executor();
    }

    private interface Sender<T> {
        CompletableFuture<HttpResponse<T>> send(HttpRequest request, BodyHandler<T> handler);
    }

    /** A request body that records whether the client has begun to send it. */
    private record ObservedBody(BodyPublisher body, AtomicBoolean isRead) implements BodyPublisher {
        @Override
        public long contentLength() {
            return body.contentLength();
        }

        @Override
        public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
            isRead.set(true);
            body.subscribe(subscriber);
        }
    }

    /**
     * Sends a request to an instance and, while retries are allowed, to other instances until one responds.
     *
     * <p>Only one attempt runs at a time; the thread that completes it starts the next one.
     */
    private final class FailoverExchange<T> {

        /**
         * How long a request waits for the registry's first response, unless its own timeout is shorter. It fails
         * earlier if the registry turns out to be unreachable. The value is high enough for a CPU-starved process.
         */
        private static final Duration INITIAL_TIMEOUT = Duration.ofSeconds(30);

        private final long startedNanos = System.nanoTime();
        private final HttpRequest request;
        private final ServiceView view;
        private final ServiceLoadBalancer balancer;
        private final BodyHandler<T> handler;
        private final Sender<T> sender;
        private final BalancedCall call;
        private final CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();

        /** @throws IllegalArgumentException if the URL has a port, since that comes from the registry */
        FailoverExchange(HttpRequest request, BodyHandler<T> handler, Sender<T> sender) {
            if (request.uri().getPort() >= 0) {
                throw new IllegalArgumentException(
                        "a service URL must not have a port, because the registry provides it; remove the port from "
                                + request.uri());
            }
            String service = request.uri().getHost();
            this.request = request;
            this.handler = handler;
            this.sender = sender;
            // A body of unknown length is a stream, which may be readable only once.
            this.call = BalancedCall.http(
                    request.method(), request.uri(), retriedMethods.contains(request.method()) && bodyLength() >= 0);
            this.view = locator.service(service);
            this.balancer = balancers.computeIfAbsent(
                    service, name -> view.balancer(view.options().withFilter(filter)));
        }

        CompletableFuture<HttpResponse<T>> start() {
            Duration timeout = timeLeft()
                    .filter(left -> left.compareTo(INITIAL_TIMEOUT) < 0)
                    .orElse(INITIAL_TIMEOUT);
            whenDone(view.whenAvailable(timeout), (snapshot, failure) -> {
                if (failure == null) {
                    sendToNext();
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

        private long bodyLength() {
            return request.bodyPublisher().map(BodyPublisher::contentLength).orElse(0L);
        }

        private void sendToNext() {
            if (result.isDone()) {
                return;
            }
            try {
                call.choose(balancer, LoadBalancingStrategy.minLoaded(), any -> true)
                        .ifPresentOrElse(
                                attempt -> new Transmission().send(attempt.start()),
                                () -> detach(view.explain().thenAccept(this::failUnavailable)));
            } catch (RuntimeException invalid) {
                call.cancel();
                result.completeExceptionally(invalid);
            }
        }

        /** One attempt. The application's handler sees only the response that is returned to the application. */
        private final class Transmission {
            private final AtomicBoolean isBodyRead = new AtomicBoolean();
            /** Set by whichever comes first: the headers of the response, or the end of the exchange. */
            private final AtomicBoolean isDecided = new AtomicBoolean();

            private volatile boolean isSuperseded;

            void send(ServiceInstance instance) {
                HttpRequest.Builder builder = requestTo(instance);
                request.bodyPublisher()
                        .ifPresent(body -> builder.method(request.method(), new ObservedBody(body, isBodyRead)));
                HttpRequest resolved = builder.build();
                CompletableFuture<HttpResponse<T>> sent = sender.send(resolved, this::onHeaders);
                whenDone(result, (response, failure) -> sent.cancel(true));
                whenDone(sent, (response, failure) -> {
                    if (isSuperseded) {
                        return;
                    }
                    if (failure == null) {
                        call.finish(Result.SUCCESS);
                        result.complete(response);
                    } else {
                        Throwable cause = CompletionCause.of(failure);
                        detach(classify(cause, resolved.uri()).thenAccept(kind -> onFailure(kind, cause)));
                    }
                });
            }

            // The body of a superseded response is null, and nobody reads it.
            @SuppressWarnings("NullAway")
            private BodySubscriber<T> onHeaders(ResponseInfo response) {
                if (isDecided.getAndSet(true)) {
                    return BodySubscribers.replacing(null);
                }
                Result kind = Result.ofHttpStatus(response.statusCode());
                if (kind == Result.SUCCESS || !call.finish(kind)) {
                    return handler.apply(response);
                }
                isSuperseded = true;
                sendToNext();
                return BodySubscribers.replacing(null);
            }

            private void onFailure(Result kind, Throwable cause) {
                if (call.finish(kind)
                        && timeLeft().filter(left -> left.toMillis() <= 0).isEmpty()) {
                    sendToNext();
                } else {
                    result.completeExceptionally(cause);
                }
            }

            private CompletableFuture<Result> classify(Throwable failure, URI url) {
                if (result.isDone() || !(failure instanceof IOException)) {
                    return completedFuture(Result.CANCELLED);
                }
                if (isDecided.getAndSet(true)) {
                    return completedFuture(Result.FINAL_ERROR);
                }
                if (!(failure instanceof ConnectException
                        || failure instanceof HttpConnectTimeoutException
                        || (failure instanceof SSLHandshakeException && isBodyUnsent()))) {
                    return completedFuture(failure instanceof HttpTimeoutException ? Result.TIMED_OUT : Result.BROKEN);
                }
                if (isBodyUnsent() || (client.followRedirects() == Redirect.NEVER && !isBodyRead.get())) {
                    return completedFuture(Result.NOT_SENT);
                }
                // The failed connection may be that of a redirect, after the instance has processed the request.
                return call.isRepeatable()
                        ? CompletableFuture.supplyAsync(
                                () -> Reachability.of(url.getHost(), url.getPort()) == Reachability.ACCEPTS
                                        ? Result.BROKEN
                                        : Result.NOT_SENT,
                                PROBES)
                        : completedFuture(Result.BROKEN);
            }

            private boolean isBodyUnsent() {
                return bodyLength() != 0 && !isBodyRead.get() && !request.expectContinue();
            }
        }

        /** Returns the rest of the timeout; empty if the request has none. */
        private Optional<Duration> timeLeft() {
            return request.timeout().map(all -> all.minusNanos(System.nanoTime() - startedNanos));
        }

        /** Returns the request to one instance, with the rest of the timeout. */
        private HttpRequest.Builder requestTo(ServiceInstance instance) {
            URI uri = request.uri();
            String scheme = uri.getScheme();
            String address = instance.ports().containsKey(scheme) ? instance.address(scheme) : instance.address();
            String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
            HttpRequest.Builder copy = HttpRequest.newBuilder(request, (name, value) -> true)
                    .uri(URI.create(scheme + "://" + address + uri.getRawPath() + query));
            timeLeft().ifPresent(left -> copy.timeout(Duration.ofNanos(Math.max(1, left.toNanos()))));
            return copy;
        }
    }
}
