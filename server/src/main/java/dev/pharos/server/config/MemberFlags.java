package dev.pharos.server.config;

import static dev.pharos.server.config.Flag.flag;
import static dev.pharos.server.config.FlagType.BOOL;
import static dev.pharos.server.config.FlagType.CLUSTER_STATE;
import static dev.pharos.server.config.FlagType.DURATION;
import static dev.pharos.server.config.FlagType.FALLBACK;
import static dev.pharos.server.config.FlagType.INT;
import static dev.pharos.server.config.FlagType.LIST;
import static dev.pharos.server.config.FlagType.TEXT;
import static dev.pharos.server.config.FlagType.UINT;
import static dev.pharos.server.config.FlagType.UINT64;
import static dev.pharos.server.config.FlagType.URLS;

import java.util.List;

/** The flags of a member and its cluster. */
final class MemberFlags {
    private static final String DISCOVERY_CLIENT_KEY = "discovery-config.client.";

    private MemberFlags() {}

    static List<Flag> member() {
        return List.of(
                flag("name", TEXT, "default", "Name of this member, unique in its cluster."),
                flag("data-dir", TEXT, "", "Directory for the member's data. The default is ${name}.etcd."),
                flag("wal-dir", TEXT, "", "Separate directory for the write-ahead log (WAL)."),
                flag("listen-peer-urls", URLS, "http://localhost:2380", "URLs to listen on for other members."),
                flag("listen-client-urls", URLS, "http://localhost:2379", "URLs to listen on for clients."),
                flag("listen-client-http-urls", URLS, "", "URLs to listen on for HTTP, separately from gRPC."),
                flag("listen-metrics-urls", URLS, "", "Additional URLs that serve metrics and health checks."),
                flag(
                        PortOffset.FLAG,
                        UINT,
                        "0",
                        "Number added to the default ports and name, to run another server on this machine."),
                flag("config-file", TEXT, "", "YAML or JSON configuration file. All other flags are then ignored.")
                        .withFileKey(""),
                flag("version", BOOL, "false", "Print the version and exit.").withFileKey(""));
    }

    static List<Flag> raft() {
        return List.of(
                flag("heartbeat-interval", UINT, "100", "Milliseconds between the leader's heartbeats."),
                flag("election-timeout", UINT, "1000", "Milliseconds without a leader until an election starts."),
                flag("initial-election-tick-advance", BOOL, "true", "Accepted for compatibility; has no effect."),
                flag("pre-vote", BOOL, "true", "Start an election only if a quorum would vote for this member."),
                flag(
                        "snapshot-count",
                        UINT64,
                        "10000",
                        "Applied entries between snapshots. For etcd's default, 10000, Pharos uses 100000."),
                flag("snapshot-catchup-entries", UINT64, "5000", "Raft log entries to keep after a snapshot."),
                flag("max-wals", UINT, "5", "Number of old WAL files to keep for lagging members; 0 keeps all."),
                flag("raft-read-timeout", DURATION, "5s", "Read timeout of peer connections; at least 5s.")
                        .withFileKey(""),
                flag("raft-write-timeout", DURATION, "5s", "Write timeout of peer connections; at least 5s.")
                        .withFileKey(""));
    }

    static List<Flag> clustering() {
        return List.of(
                flag(
                        "initial-advertise-peer-urls",
                        URLS,
                        "http://localhost:2380",
                        "URLs at which the other members reach this member."),
                flag(
                        "advertise-client-urls",
                        URLS,
                        "http://localhost:2379",
                        "URLs at which clients reach this member."),
                flag("initial-cluster", TEXT, "default=http://localhost:2380", "Initial members, as name=url,..."),
                flag("initial-cluster-state", CLUSTER_STATE, "new", "new creates a cluster; existing joins one."),
                flag(
                        "initial-cluster-token",
                        TEXT,
                        "etcd-cluster",
                        "Distinguishes clusters that have the same members."),
                flag("auto-join", BOOL, "false", "Join the running cluster if the data directory is empty."),
                flag(
                        "bootstrap-file",
                        TEXT,
                        "",
                        "File from pharos init that allows founding the cluster once, and names its first users."),
                flag("strict-reconfig-check", BOOL, "true", "Reject membership changes that risk quorum loss."),
                flag("max-learners", INT, "1", "Maximum number of learners (non-voting members) in the cluster."),
                flag(
                        "force-new-cluster",
                        BOOL,
                        "false",
                        "Remove all other members from the cluster, and continue with this member's data."),
                flag("discovery-srv", TEXT, "", "DNS domain whose SRV records list the initial members."),
                flag("discovery-srv-name", TEXT, "", "Suffix of the service name in the SRV records."),
                flag("discovery-fallback", FALLBACK, "exit", "Action if discovery fails. Only exit is supported.")
                        .withFileKey(""),
                flag("discovery", TEXT, "", "URL of etcd's v2 discovery service. Not supported."));
    }

    static List<Flag> discovery() {
        return List.of(
                flag("discovery-token", TEXT, "", "Token that identifies the new cluster.")
                        .withFileKey("discovery-config.token"),
                flag("discovery-endpoints", LIST, "", "Endpoints of the cluster used for discovery.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "endpoints"),
                flag("discovery-dial-timeout", DURATION, "2s", "Has no effect; see --discovery-request-timeout.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "dial-timeout"),
                flag("discovery-request-timeout", DURATION, "5s", "Timeout of a request, including connecting.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "request-timeout"),
                flag("discovery-keepalive-time", DURATION, "2s", "Interval between keepalive pings.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "keepalive-time"),
                flag("discovery-keepalive-timeout", DURATION, "6s", "Timeout for the response to a ping.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "keepalive-timeout"),
                flag("discovery-insecure-transport", BOOL, "true", "Connect without TLS, except to https URLs.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.insecure-transport"),
                flag("discovery-insecure-skip-tls-verify", BOOL, "false", "Do not verify server certificates.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.insecure-skip-tls-verify"),
                flag("discovery-cert", TEXT, "", "Client certificate file for discovery.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.cert"),
                flag("discovery-key", TEXT, "", "Private key file for --discovery-cert.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.key"),
                flag("discovery-cacert", TEXT, "", "CA file for verifying the discovery endpoints.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.cacert"),
                flag("discovery-user", TEXT, "", "User to log in as: user or user:password.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "auth.username"),
                flag("discovery-password", TEXT, "", "Password of --discovery-user.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "auth.password"),
                flag("discovery-password-file", TEXT, "", "File whose first line is the password.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "auth.password-file"));
    }
}
