package dev.pharos.spring.internal.discovery;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.CLIENT_RESPONSE_CONN_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_SCHEME_PREFIX_ATTR;

import dev.pharos.discovery.loadbalancer.BalancedCall;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Adds {@link Failover} to the {@code lb://} routes of Spring Cloud Gateway, around its load-balancing filter. */
final class GatewayFailover implements GlobalFilter, Ordered {
    @Override
    public int getOrder() {
        return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER - 1;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        URI url = exchange.getAttribute(GATEWAY_REQUEST_URL_ATTR);
        HttpHeaders headers = exchange.getRequest().getHeaders();
        boolean isBalanced = url != null
                && ("lb".equals(url.getScheme()) || "lb".equals(exchange.getAttribute(GATEWAY_SCHEME_PREFIX_ATTR)));
        // A WebSocket is accepted before the instance is called, and cannot be accepted again.
        if (url == null || !isBalanced || "websocket".equalsIgnoreCase(headers.getUpgrade())) {
            return chain.filter(exchange);
        }
        boolean hasNoBody = headers.getContentLength() <= 0 && headers.getFirst(HttpHeaders.TRANSFER_ENCODING) == null;
        AtomicBoolean isRetry = new AtomicBoolean();
        Mono<ServerWebExchange> attempt = Mono.defer(() -> {
            if (isRetry.getAndSet(true)) {
                ServerWebExchangeUtils.reset(exchange);
                exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, url);
            }
            return chain.filter(exchange).thenReturn(exchange);
        });
        BalancedCall call = Failover.newCall(exchange.getRequest().getMethod().name(), url, hasNoBody);
        return Failover.reactive(call, attempt, GatewayFailover::statusOf, GatewayFailover::discardResponse)
                .then();
    }

    private static int statusOf(ServerWebExchange exchange) {
        HttpStatusCode status = exchange.getResponse().getStatusCode();
        return (status == null || exchange.getResponse().isCommitted() ? HttpStatus.OK : status).value();
    }

    private static void discardResponse(ServerWebExchange exchange) {
        if (exchange.getAttributes().remove(CLIENT_RESPONSE_CONN_ATTR) instanceof Disposable connection) {
            connection.dispose();
        }
    }
}
