package dev.pharos.server.diagnostics;

import java.util.Locale;

/**
 * The problems that the console and {@code pharos doctor} report: a title, the next step, and a command for it.
 * Names in braces are placeholders for a problem's details. The console's {@code zh.js} translates titles and steps.
 */
public enum ProblemKind {
    NO_LEADER(
            "The cluster has no leader",
            "Writes fail until a majority of the voting members can reach each other. Start the members that are down."
                    + " If they are permanently lost, see “Lost quorum” in docs/operate/recovery.md.",
            "systemctl start pharos   # on each machine whose member is down; or: pharos cluster start"),
    QUORUM_AT_RISK(
            "The quorum is at risk: only {up} of {voters} voting members are up",
            "One more failure stops the cluster. Start any members that are down, and do not restart the others."
                    + " Tolerating a failure takes three voting members; see “Grow” in docs/operate/operations.md.",
            "etcdctl member list -w table"),
    MEMBER_UNREACHABLE(
            "Member {member} is unreachable",
            "Check that the member is running and reachable at {urls}. If it is permanently"
                    + " lost, or its pod was scaled away, it still"
                    + " counts toward the quorum until you run: pharos cluster remove {id}",
            "systemctl restart pharos   # on the machine of {member}"),
    MEMBER_NOT_STARTED(
            "Member {member} was added, but has never started",
            "Start the member at {urls}, or remove it:",
            "etcdctl member remove {id}"),
    MEMBER_LAGS(
            "Member {member} is {entries} entries behind",
            "This is normal after a restart. If the lag persists, check the member’s disk and network.",
            "iostat -x 1   # on the machine of {member}"),
    MEMBER_STALLED(
            "Member {member} is stalled at log entry {entry}",
            "Writes through this member fail. Its disk may be hung. Check the member’s log and the kernel log, then"
                    + " restart the member.",
            "dmesg | tail; systemctl restart pharos   # on the machine of {member}"),
    MEMBER_SILENT(
            "Member {member} is connected, but does not report its status",
            "The member may be frozen or overloaded. Check its machine and its log.",
            "top -b -n 1 | head -20   # on the machine of {member}"),
    DISK_SLOW(
            "The disk of {member} takes {millis} ms per write",
            "A write should take less than 10 ms. Stop other processes that use the disk, or put --wal-dir on a"
                    + " dedicated disk. If this member is the leader, transfer leadership in the meantime.",
            // etcdctl rejects the flag --endpoints in a shell that has the variable.
            "ETCDCTL_ENDPOINTS={leaderUrl} etcdctl move-leader {otherId}"),
    NETWORK_SLOW(
            "A round trip from {member} to {peer} takes {millis} ms",
            "This delays writes. Check the network and the CPU load of both machines. Each distant site needs its own"
                    + " cluster; see docs/operate/sites.md.",
            "ping {host}   # on the machine of {member}"),
    VERSIONS_DIFFER(
            "The members run different versions: {versions}",
            "This is normal during an upgrade. Upgrade the remaining members, one at a time:",
            "systemctl restart pharos   # after installing the new version"),
    DATA_DIFFERS(
            "The keys of {member} differ from those of {others} at revision {revision}",
            "Keep a copy of the member’s data directory, then replace the member; see “Replace a dead member” in"
                    + " docs/operate/operations.md.",
            "etcdctl member remove {id}"),
    DATA_DISPUTED(
            "These members have different keys at revision {revision}, and no majority agrees: {members}",
            "Do not replace any member yet. Start the members that are down, and check again. If there is still no"
                    + " majority, restore a backup.",
            "etcdctl endpoint hashkv --cluster"),
    ALARM_CORRUPT(
            "The members have different data, and requests are rejected",
            "Find the member whose hash differs, replace it, and then disarm the alarm:",
            "etcdctl endpoint hashkv --cluster"),
    ALARM_NOSPACE(
            "The store is full, and writes are rejected",
            "Stop the client that is filling the store, and delete unneeded keys. Then compact the history:",
            "etcdctl compact $(etcdctl get x -w fields | grep -m1 Revision | cut -d: -f2) --physical"
                    + " && etcdctl alarm disarm"),
    QUOTA_NEARLY_FULL(
            "The store of {member} has reached {percent}% of its quota",
            "Stop the client that is filling the store, and delete unneeded keys. Then compact the history:",
            "etcdctl compact $(etcdctl get x -w fields | grep -m1 Revision | cut -d: -f2) --physical"),
    MEMORY_NEARLY_FULL(
            "Keys and leases use {percent}% of their memory limit on {member}",
            "Stop the client that creates them, delete unneeded keys and leases, and compact. Or increase PHAROS_HEAP.",
            "pharos top --once --sort keys"),
    STORE_OVERCOMMITTED(
            "Current keys fill {percent}% of the store, and the quotas together allow {allowed}%",
            "The applications can fill the store without exceeding their quotas. Lower the limits for bytes, or"
                    + " increase quota-backend-bytes.",
            "pharos quota list"),
    MEMORY_OVERCOMMITTED(
            "Keys and leases use {percent}% of their memory, and the quotas together allow {allowed}%",
            "The applications can fill that memory without exceeding their quotas. Lower the limits for key memory, or"
                    + " increase PHAROS_HEAP.",
            "pharos quota list"),
    HISTORY_SHORTENED(
            "The history reaches back only {seconds} seconds; the heaviest writer is {writer}",
            "Writes continue, but older changes cannot be undone. To keep more history, limit that writer with a quota,"
                    + " or increase the setting that the members name in their logs.",
            "pharos top --once --sort bytesWritten"),
    STORE_FILLING(
            "The store of {member} grew by {kilobytes} KiB in the last minute",
            "At this rate, less than an hour of history fits into the store. Stop or limit the responsible"
                    + " client:",
            "pharos top --once --sort bytesWritten"),
    CALLS_REJECTED(
            "Member {member} rejected {calls} calls in the last minute because of a quota or lack of space",
            "Stop or fix the client, or increase its quota. See the member’s log for the reason.",
            "pharos top --once --sort rejected"),
    CALLS_DENIED(
            "{calls} calls of {user} were denied in the last {window}",
            "The application’s errors name the missing permission, and the audit log names"
                    + " the keys. Compare them with its permissions:",
            "pharos apps show {user}"),
    LEASES_LEAK(
            "{leases} leases have no keys",
            "A client is probably granting leases without using or revoking them. Restart or limit that client:",
            "pharos top --once --sort unusedLeases"),
    HOT_KEY(
            "Member {member} sends {events} watch events per second, {watchers} per write",
            "Many clients watch a key that changes often. Write the key less often, or limit the writes with a quota:",
            "pharos top --once --sort watches"),
    DISK_NEARLY_FULL(
            "The disk of {member} has only {megabytes} MiB left",
            "Free some space. A member stops when its disk is full.",
            "df -h   # on the machine of {member}"),
    BACKUP_MISSING(
            "No backup has been taken yet",
            "Take a backup at least once a day, and store it on another machine:",
            "pharos backup --to DIR"),
    BACKUP_OLD(
            "The last backup is {hours} hours old",
            "Take a backup at least once a day, and store it on another machine:",
            "pharos backup --to DIR"),
    BACKUP_BEHIND(
            "The continuous backup is {minutes} minutes behind",
            "Later writes cannot be restored. Check that the backup is running, and"
                    + " can reach the cluster and its storage.",
            "journalctl -u pharos-backup   # on the machine of the backup"),
    CERTIFICATE_EXPIRES(
            "A certificate of {member} expires in {days} days ({use})",
            "Replace the certificate file. The member reloads it without a restart.",
            "pharos cluster renew {member}   # for a cluster from pharos init"),
    CERTIFICATE_EXPIRED(
            "A certificate of {member} has expired ({use})",
            "Replace the certificate file. The member reloads it without a restart.",
            "pharos cluster renew {member}   # for a cluster from pharos init"),
    PEER_PORT_OPEN(
            "The peer port of {member} does not require a certificate",
            "Anyone who can reach the port can bypass authentication. Use https peer URLs and --peer-trusted-ca-file.",
            "editor /etc/default/pharos   # on the machine of {member}; then restart the member"),
    CLIENT_PORT_OPEN(
            "Anyone who can reach {member} at {url} can read and change all data",
            "Set up TLS and users as described in docs/operate/security.md. The last step is:",
            "etcdctl auth enable"),
    PASSWORDS_IN_CLEAR(
            "Member {member} accepts passwords without TLS at {url}",
            "Use https client URLs with --cert-file and --key-file; see docs/operate/security.md.",
            "editor /etc/default/pharos   # on the machine of {member}; then restart the member"),
    FLAG_UNSAFE(
            "Member {member} runs with {flag}",
            "This flag risks losing acknowledged writes or the quorum. Remove it, and restart the member:",
            "systemctl restart pharos   # on the machine of {member}"),
    SERVICE_UNAVAILABLE(
            "No instance of {service} accepts calls",
            "All instances are failing their health checks or are out of service.",
            "pharos services list {service}"),
    SERVICE_VANISHED(
            "{service} has lost its last instance",
            "The service is unavailable. If it is not meant to return, run pharos services retire SERVICE. To see why"
                    + " its instances disappeared:",
            "pharos services events {service}"),
    SERVICE_IN_OTHER_SITE(
            "Only another site serves {service}: {sites}",
            "No instance in this site accepts calls, so callers have failed over. Start or repair the local instances.",
            "pharos services list {service}"),
    SERVICE_IN_NO_SITE(
            "No site has an instance of {service} that accepts calls",
            "Calls fail. Start an instance in any site of the service, and check the links between the sites.",
            "pharos sites list"),
    DRAINED_SITE_SERVES(
            "This site is drained, but still receives calls to {service}",
            "No other site can accept the calls. Keep the local instances running until another site is available.",
            "pharos sites list"),
    LINK_STALE(
            "The copy of {prefix} from site {site} is {state}",
            "Check that this site’s agents with --import are running and can reach the other site.",
            "pharos sites list"),
    PROXY_STOPPED(
            "Proxy {proxy} has stopped reporting",
            "Restart haproxy-template. HAProxy may still be running with an outdated configuration.",
            "systemctl start haproxy-template   # on the machine of {proxy}"),
    PROXY_PINNED(
            "Proxy {proxy} is rolled back",
            "The proxy ignores the registry until you resume it.",
            "haproxy-template resume   # on the machine of {proxy}, with the flags of the running process"),
    PROXY_FAILING(
            "Proxy {proxy} cannot apply the latest changes",
            "The proxy keeps its last working configuration.",
            "journalctl -u haproxy-template   # on the machine of {proxy}");

    private final String title;
    private final String step;
    private final String command;

    ProblemKind(String title, String step, String command) {
        this.title = title;
        this.step = step;
        this.command = command;
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String title() {
        return title;
    }

    public String step() {
        return step;
    }

    String command() {
        return command;
    }
}
