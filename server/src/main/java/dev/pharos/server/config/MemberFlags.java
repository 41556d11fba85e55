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
                flag("data-dir", TEXT, "", "Directory for all data of the member; default ${name}.etcd."),
                flag("wal-dir", TEXT, "", "Separate directory for the log."),
                flag("listen-peer-urls", URLS, "http://localhost:2380", "Addresses to listen on for other members."),
                flag("listen-client-urls", URLS, "http://localhost:2379", "Addresses to listen on for clients."),
                flag("listen-client-http-urls", URLS, "", "Addresses for HTTP, if gRPC and HTTP are to be separate."),
                flag("listen-metrics-urls", URLS, "", "Additional addresses for metrics and health."),
                flag(
                        PortOffset.FLAG,
                        UINT,
                        "0",
                        "Added to the default ports and name, for another server on the same machine."),
                flag("config-file", TEXT, "", "File with the options; all other flags are then ignored.")
                        .withFileKey(""),
                flag("version", BOOL, "false", "Print the version and exit.").withFileKey(""));
    }

    static List<Flag> raft() {
        return List.of(
                flag("heartbeat-interval", UINT, "100", "Milliseconds between the leader's heartbeats."),
                flag("election-timeout", UINT, "1000", "Milliseconds without a leader until an election starts."),
                flag("initial-election-tick-advance", BOOL, "true", "Shorten the wait for the first election."),
                flag("pre-vote", BOOL, "true", "Ask the other members before starting an election."),
                flag("snapshot-count", UINT64, "10000", "Applied entries between two snapshots."),
                flag("snapshot-catchup-entries", UINT64, "5000", "Entries kept in the log from before a snapshot."),
                flag("max-wals", UINT, "5", "Log files kept for members that lag; 0 keeps all."),
                flag("raft-read-timeout", DURATION, "5s", "Longest silence of a peer connection.")
                        .withFileKey(""),
                flag("raft-write-timeout", DURATION, "5s", "Longest time that a write to a peer may take.")
                        .withFileKey(""));
    }

    static List<Flag> clustering() {
        return List.of(
                flag(
                        "initial-advertise-peer-urls",
                        URLS,
                        "http://localhost:2380",
                        "Addresses at which other members reach this one."),
                flag(
                        "advertise-client-urls",
                        URLS,
                        "http://localhost:2379",
                        "Addresses at which clients reach this member."),
                flag("initial-cluster", TEXT, "default=http://localhost:2380", "The first members: name=url,..."),
                flag("initial-cluster-state", CLUSTER_STATE, "new", "new to found a cluster, existing to join one."),
                flag(
                        "initial-cluster-token",
                        TEXT,
                        "etcd-cluster",
                        "Distinguishes clusters that have the same members."),
                flag("auto-join", BOOL, "false", "Without data, add this member to the running cluster."),
                flag("strict-reconfig-check", BOOL, "true", "Refuse membership changes that could cost the quorum."),
                flag("max-learners", INT, "1", "How many learners a cluster may have."),
                flag("force-new-cluster", BOOL, "false", "Continue alone with the data of a lost cluster."),
                flag("discovery-srv", TEXT, "", "DNS domain whose SRV records name the members."),
                flag("discovery-srv-name", TEXT, "", "Suffix of the SRV service."),
                flag("discovery-fallback", FALLBACK, "exit", "Only exit is allowed.")
                        .withFileKey(""),
                flag("discovery", TEXT, "", "Address of the former discovery service."));
    }

    static List<Flag> discovery() {
        return List.of(
                flag("discovery-token", TEXT, "", "Identifies the new cluster.").withFileKey("discovery-config.token"),
                flag("discovery-endpoints", LIST, "", "Endpoints of the cluster that holds the token.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "endpoints"),
                flag("discovery-dial-timeout", DURATION, "2s", "Longest wait for a connection.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "dial-timeout"),
                flag("discovery-request-timeout", DURATION, "5s", "Longest wait for an answer.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "request-timeout"),
                flag("discovery-keepalive-time", DURATION, "2s", "Time between pings.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "keepalive-time"),
                flag("discovery-keepalive-timeout", DURATION, "6s", "Longest wait for the answer to a ping.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "keepalive-timeout"),
                flag("discovery-insecure-transport", BOOL, "true", "Connect without TLS.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.insecure-transport"),
                flag("discovery-insecure-skip-tls-verify", BOOL, "false", "Don't verify certificates.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.insecure-skip-tls-verify"),
                flag("discovery-cert", TEXT, "", "Own certificate.").withFileKey(DISCOVERY_CLIENT_KEY + "secure.cert"),
                flag("discovery-key", TEXT, "", "Key of the certificate.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.key"),
                flag("discovery-cacert", TEXT, "", "Certificate authority of that cluster.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "secure.cacert"),
                flag("discovery-user", TEXT, "", "user or user:password.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "auth.username"),
                flag("discovery-password", TEXT, "", "Password.").withFileKey(DISCOVERY_CLIENT_KEY + "auth.password"),
                flag("discovery-password-file", TEXT, "", "File with the password in its first line.")
                        .withFileKey(DISCOVERY_CLIENT_KEY + "auth.password-file"));
    }
}
