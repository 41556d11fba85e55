package dev.pharos.server;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.server")
            .allow("logging")
            .allow("config", "logging")
            .allow("receive")
            .allow("http.exchange", "receive")
            .allow("http.json")
            .allow("http.gateway", "receive", "http.exchange", "http.json")
            .allow("http.health", "http.exchange", "http.json")
            .allow("metrics.instrument")
            .allow("metrics", "config", "metrics.instrument")
            .allow("tls", "logging", "config", "receive", "metrics.instrument", "metrics")
            .allow("listen", "logging", "tls", "receive")
            .allow("http", "receive", "http.exchange", "http.json", "http.gateway", "http.health", "listen")
            .allow("rpc.message")
            .allow("coordination")
            .allow("auth", "logging", "config", "tls", "http.exchange", "http.gateway")
            .allow("v2", "logging", "receive", "http.exchange", "http.gateway", "auth")
            .allow("rpc", "listen", "logging", "auth", "coordination", "rpc.message")
            .allow("systemd", "logging")
            .allow("warmup", "listen")
            .allow("bootstrap.discovery", "logging", "config")
            .allow("disk", "config")
            .allow("peer.client", "tls")
            .allow("corruption", "logging", "peer.client")
            .allow("peer.codec")
            .allow("peer.connection", "tls", "receive", "http.exchange", "listen", "peer.codec")
            .allow("peer", "receive", "http.exchange", "http.health", "peer.codec", "peer.connection")
            .allow("peer.handler", "http.exchange")
            .allow("console.cluster", "metrics", "tls", "peer.client", "http.exchange")
            .allow("console.page", "console.cluster")
            .allow(
                    "console",
                    "console.page",
                    "console.cluster",
                    "auth",
                    "config",
                    "logging",
                    "http.exchange",
                    "http.gateway",
                    "peer.client")
            .allow(
                    "telemetry",
                    "logging",
                    "config",
                    "http.health",
                    "metrics.instrument",
                    "metrics",
                    "peer.codec",
                    "peer.connection")
            .allow("clusterversion", "logging", "config", "peer.client")
            .allow("resources", "logging", "config", "receive", "listen", "metrics.instrument", "metrics")
            .allow("bootstrap", "logging", "config", "bootstrap.discovery", "peer.client", "resources")
            .allow("adapter", "http.health", "metrics", "coordination", "peer.client", "peer", "bootstrap")
            .allow(
                    "endpoint",
                    "console",
                    "auth",
                    "tls",
                    "logging",
                    "config",
                    "receive",
                    "http.exchange",
                    "http.gateway",
                    "listen",
                    "http",
                    "metrics",
                    "rpc",
                    "warmup",
                    "coordination",
                    "peer.handler",
                    "telemetry",
                    "resources",
                    "adapter")
            .allow(
                    "leadership",
                    "logging",
                    "config",
                    "metrics.instrument",
                    "metrics",
                    "corruption",
                    "resources",
                    "bootstrap")
            .allow(
                    PackageMap.ENTRANCE,
                    "v2",
                    "console",
                    "console.page",
                    "console.cluster",
                    "auth",
                    "tls",
                    "logging",
                    "config",
                    "receive",
                    "http.exchange",
                    "http.gateway",
                    "http.health",
                    "listen",
                    "http",
                    "metrics.instrument",
                    "metrics",
                    "rpc",
                    "systemd",
                    "warmup",
                    "disk",
                    "peer.client",
                    "corruption",
                    "peer.connection",
                    "peer",
                    "telemetry",
                    "clusterversion",
                    "resources",
                    "bootstrap",
                    "adapter",
                    "endpoint",
                    "leadership")
            .allow("embedded", "logging", "config", PackageMap.ENTRANCE)
            .allow("training", PackageMap.ENTRANCE);

    @Test
    void the_server_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).fairShares().check();
    }
}
