package dev.pharos.server.diagnostics;

import java.util.Locale;

/**
 * The problems that the console and {@code pharos doctor} know: what is wrong, the next step, and a command for it.
 * Names in braces stand for a problem's details. The console's {@code zh.js} translates the first two texts.
 */
public enum ProblemKind {
    NO_LEADER(
            "The cluster has no leader",
            "Writes fail until more than half of the voters run and reach each other. Start those that are down. If"
                    + " they are lost for good, see “Lost quorum” in docs/operate/recovery.md.",
            "systemctl start pharos   # on each machine whose member is down"),
    QUORUM_AT_RISK(
            "One more failure stops the cluster: {up} of {voters} voters are up",
            "Bring back the voters that are down, and don’t restart any other. A cluster needs three voters to survive"
                    + " a failure; see “Grow” in docs/operate/operations.md.",
            "etcdctl member list -w table"),
    MEMBER_UNREACHABLE(
            "Member {member} is unreachable",
            "Check that it runs, and that its peer URL {urls} can be reached. If it is lost for good, see “Replace a"
                    + " dead member” in docs/operate/operations.md.",
            "systemctl restart pharos   # on the machine of {member}"),
    MEMBER_NOT_STARTED(
            "Member {member} was added, but has never started",
            "Start it at {urls}, or remove it:",
            "etcdctl member remove {id}"),
    MEMBER_LAGS(
            "Member {member} is {entries} entries behind",
            "This is normal after a start. If it stays so, check its disk and its network.",
            "iostat -x 1   # on the machine of {member}"),
    MEMBER_STALLED(
            "Member {member} is stuck at entry {entry}",
            "Its clients’ writes fail. Its disk may hang: read its log and that of the kernel, and then restart it.",
            "dmesg | tail; systemctl restart pharos   # on the machine of {member}"),
    MEMBER_SILENT(
            "Member {member} is connected, but doesn’t say how it is",
            "It may be frozen or overloaded. Check its machine and its log.",
            "top -b -n 1 | head -20   # on the machine of {member}"),
    DISK_SLOW(
            "The disk of {member} takes {millis} ms for a write",
            "A good one takes less than 10. Stop what else uses it, or give --wal-dir a disk of its own. Until then,"
                    + " let another member lead, if there is one:",
            "etcdctl --endpoints {leaderUrl} move-leader {otherId}"),
    NETWORK_SLOW(
            "A round trip from {member} to {peer} takes {millis} ms",
            "Writes wait for it. Check the network, and whether both machines have processor time to spare. Distant"
                    + " sites need a cluster each; see docs/operate/sites.md.",
            "ping {host}   # on the machine of {member}"),
    VERSIONS_DIFFER(
            "The members run different versions: {versions}",
            "This is normal during an upgrade. Finish it, one member at a time:",
            "systemctl restart pharos   # after installing the new version"),
    DATA_DIFFERS(
            "The keys of {member} differ from those of {others} at revision {revision}",
            "Keep a copy of its data directory, and replace it; see “Replace a dead member” in"
                    + " docs/operate/operations.md.",
            "etcdctl member remove {id}"),
    DATA_DISPUTED(
            "These members have different keys at revision {revision}, and no side has a majority: {members}",
            "Replace none of them yet. Start the members that are down, and check again. If no majority agrees, restore"
                    + " a backup.",
            "etcdctl endpoint hashkv --cluster"),
    ALARM_CORRUPT(
            "The members have different data, and requests are rejected",
            "Find the member whose hash differs, replace it, and then disarm the alarm:",
            "etcdctl endpoint hashkv --cluster"),
    ALARM_NOSPACE(
            "The store is full, and writes are rejected",
            "Stop the client that fills it, and delete the keys that you don’t need. Then drop the history:",
            "etcdctl compact $(etcdctl get x -w fields | grep -m1 Revision | cut -d: -f2) --physical"
                    + " && etcdctl alarm disarm"),
    QUOTA_NEARLY_FULL(
            "The store of {member} has reached {percent}% of its quota",
            "Stop the client that fills it, and delete the keys that you don’t need. Then drop the history:",
            "etcdctl compact $(etcdctl get x -w fields | grep -m1 Revision | cut -d: -f2) --physical"),
    MEMORY_NEARLY_FULL(
            "Keys and leases take {percent}% of their memory on {member}",
            "Stop the client that creates them, delete what you don’t need, and compact. Or raise PHAROS_HEAP.",
            "pharos top --once --sort keys"),
    STORE_FILLING(
            "The store of {member} has grown by {kilobytes} KiB in a minute",
            "At this rate it is full before its history may be compacted. Stop or limit the client that writes so"
                    + " much:",
            "pharos top --once --sort bytesWritten"),
    CALLS_REJECTED(
            "Member {member} has refused {calls} calls in a minute, because of a quota or for lack of space",
            "Stop or mend the client, or give it more. The member’s log has the reason after “rejecting writes”.",
            "pharos top --once --sort refused"),
    LEASES_LEAK(
            "{leases} leases have no keys",
            "A client probably grants leases, and neither uses nor revokes them. Restart or limit it:",
            "pharos top --once --sort unusedLeases"),
    HOT_KEY(
            "Member {member} sends {events} events a second, {watchers} for each write",
            "Many clients watch a key that changes often. Write it less often, or limit its writes:",
            "pharos top --once --sort watches"),
    DISK_NEARLY_FULL(
            "The disk of {member} has only {megabytes} MiB left",
            "Free some space. A member stops when its disk is full.",
            "df -h   # on the machine of {member}"),
    BACKUP_MISSING(
            "No member has sent a backup yet",
            "Take one at least every day, and keep it on another machine:",
            "pharos backup --to DIR"),
    BACKUP_OLD(
            "The last backup is {hours} hours old",
            "Take one at least every day, and keep it on another machine:",
            "pharos backup --to DIR"),
    CERTIFICATE_EXPIRES(
            "A certificate of {member} expires in {days} days ({use})",
            "Replace its file. The member loads it without a restart.",
            "grep -i -e cert -e ca_file /etc/default/pharos   # on the machine of {member}, for the paths"),
    CERTIFICATE_EXPIRED(
            "A certificate of {member} has expired ({use})",
            "Replace its file. The member loads it without a restart.",
            "grep -i -e cert -e ca_file /etc/default/pharos   # on the machine of {member}, for the paths"),
    PEER_PORT_OPEN(
            "The peer port of {member} needs no certificate",
            "Whatever reaches it can bypass all users. Use https peer URLs and --peer-trusted-ca-file.",
            "editor /etc/default/pharos   # on the machine of {member}, and then restart it"),
    CLIENT_PORT_OPEN(
            "Whatever reaches {member} at {url} may read and change everything",
            "Set up TLS and users, as docs/operate/security.md shows. The last step is:",
            "etcdctl auth enable"),
    PASSWORDS_IN_CLEAR(
            "Member {member} takes passwords without TLS at {url}",
            "Use https client URLs with --cert-file and --key-file; see docs/operate/security.md.",
            "editor /etc/default/pharos   # on the machine of {member}, and then restart it"),
    FLAG_UNSAFE(
            "Member {member} runs with {flag}",
            "That can cost acknowledged writes or the quorum. Remove the flag, and restart the member:",
            "systemctl restart pharos   # on the machine of {member}"),
    SERVICE_UNAVAILABLE(
            "No instance of {service} takes calls",
            "All its instances fail their health checks, or are out of service.",
            "pharos services list {service}"),
    SERVICE_VANISHED(
            "{service} has lost its last instance",
            "Nobody can call it. If that is intended, this notice ends after 15 minutes.",
            "pharos services watch {service}   # while you start it again"),
    SERVICE_IN_OTHER_SITE(
            "Only another site serves {service}: {sites}",
            "No instance in this site takes calls, so callers have failed over. Start or repair the local instances.",
            "pharos services list {service}"),
    SERVICE_IN_NO_SITE(
            "No site has an instance of {service} that takes calls",
            "Calls fail. Start an instance in any of its sites, and check the links between the sites.",
            "pharos sites list"),
    DRAINED_SITE_SERVES(
            "This site is drained, but gets the calls of {service}",
            "No other site can take them. Do not stop the local instances until another site has some.",
            "pharos sites list"),
    LINK_STALE(
            "The copy of {prefix} from the site {site} is {state}",
            "Check that this site’s agents with --import run, and that they reach the other site.",
            "pharos sites list"),
    PROXY_STOPPED(
            "Proxy {proxy} has stopped reporting",
            "Start its haproxy-template again. Its HAProxy may still run, with an old configuration.",
            "systemctl start haproxy-template   # on the machine of {proxy}"),
    PROXY_PINNED(
            "Proxy {proxy} is rolled back",
            "It ignores the registry until you resume it.",
            "haproxy-template resume   # on the machine of {proxy}, with its flags"),
    PROXY_FAILING(
            "Proxy {proxy} can’t apply the newest changes",
            "It continues with its last working configuration.",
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
