package dev.pharos.discovery.http;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.discovery.catalog.ServiceLocator;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.PickedInstance;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.loadbalancer.WeightedInstance;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.CompletionCause;
import java.io.IOException;
import java.net.Authenticator;
import java.net.ConnectException;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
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
 * sent, and the request is retried on another instance. A request is never sent twice, unless
 * {@link #withIdempotentRetries} allows that for idempotent methods. The timeout of a request covers all attempts
 * together.
 *
 * <p><b>Limit.</b> A request fails if its instance crashes while processing it. The request goes to the port that is
 * named after the URL's scheme, or to the main port if there is no such port. Certificates are verified against the
 * host of the instance.
 *
 * <p>This class is thread-safe. The wrapped client sends the requests, and the caller still owns that client.
 */
public final class DiscoveryHttpClient extends HttpClient {
    /** Methods that are safe to repeat (RFC 9110, 9.2.2). */
    private static final Set<String> IDEMPOTENT_METHODS = Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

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
        return new DiscoveryHttpClient(client, locator, any -> true, Set.of());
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
     * Returns a client that retries a GET, HEAD, OPTIONS, TRACE, PUT or DELETE request on another instance if it
     * receives no response. Reuse the returned client, because it learns which instances fail.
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
        return new FailoverExchange<>(request, resolved -> client.sendAsync(resolved, handler)).start();
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushes) {
        return new FailoverExchange<>(request, resolved -> client.sendAsync(resolved, handler, pushes)).start();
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

    /**
     * Sends a request to an instance and, while retries are allowed, to other instances until one responds.
     *
     * <p>Only one attempt runs at a time; the thread that completes it starts the next one.
     */
    private final class FailoverExchange<T> {
        private static final int MAX_ATTEMPTS = 3;

        /**
         * How long a request waits for the registry's first response, unless its own timeout is shorter. It fails
         * earlier if the registry turns out to be unreachable. The value is high enough for a CPU-starved process.
         */
        private static final Duration INITIAL_TIMEOUT = Duration.ofSeconds(30);

        private static final int SERVER_ERROR = 500;

        private final long startedNanos = System.nanoTime();
        private final HttpRequest request;
        private final ServiceView view;
        private final ServiceLoadBalancer balancer;
        private final Function<HttpRequest, CompletableFuture<HttpResponse<T>>> sender;
        private final Set<String> tried = new HashSet<>();
        private final CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();

        /** @throws IllegalArgumentException if the URL has a port, since that comes from the registry */
        FailoverExchange(HttpRequest request, Function<HttpRequest, CompletableFuture<HttpResponse<T>>> sender) {
            if (request.uri().getPort() >= 0) {
                throw new IllegalArgumentException(
                        "a service URL must not have a port, because the registry provides it; remove the port from "
                                + request.uri());
            }
            String service = request.uri().getHost();
            this.request = request;
            this.sender = sender;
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
                    sendToNext(() -> detach(view.explain().thenAccept(this::failUnavailable)));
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
                sent = sender.apply(requestTo(instance.instance()));
            } catch (RuntimeException invalid) {
                pick.cancelled();
                result.completeExceptionally(invalid);
                return;
            }
            whenDone(result, (response, failure) -> sent.cancel(true));
            whenDone(sent, (response, failure) -> {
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
            boolean hasTime = timeLeft().filter(left -> left.toMillis() <= 0).isEmpty();
            if (hasTime && tried.size() < MAX_ATTEMPTS && isRetryable(failure)) {
                sendToNext(() -> result.completeExceptionally(failure));
            } else {
                result.completeExceptionally(failure);
            }
        }

        private boolean isRetryable(Throwable failure) {
            // With redirects, the failed connection may be the second one, after the first request was processed.
            boolean wasNotSent = client.followRedirects() == Redirect.NEVER
                    && (failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException);
            return wasNotSent || (failure instanceof IOException && retriedMethods.contains(request.method()));
        }

        /** Returns the rest of the timeout; empty if the request has none. */
        private Optional<Duration> timeLeft() {
            return request.timeout().map(all -> all.minusNanos(System.nanoTime() - startedNanos));
        }

        /** Returns the request to one instance, with the rest of the timeout. */
        private HttpRequest requestTo(ServiceInstance instance) {
            URI uri = request.uri();
            String scheme = uri.getScheme();
            String address = instance.ports().containsKey(scheme) ? instance.address(scheme) : instance.address();
            String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
            HttpRequest.Builder copy = HttpRequest.newBuilder(request, (name, value) -> true)
                    .uri(URI.create(scheme + "://" + address + uri.getRawPath() + query));
            timeLeft().ifPresent(copy::timeout);
            return copy.build();
        }
    }
}
