package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.V2Context.V2ExitCode;
import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2JsonObject;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.etcd.v2.client.V2Response;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.runtime.text.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The v2 commands that list and change the members, and {@code cluster-health}. */
final class V2MemberCommands {
    private static final String MEMBERS = "/v2/members";
    private static final int GONE = 410;
    private static final int CHECK_INTERVAL_SECONDS = 10;
    private static final Pattern PEER_URL = Pattern.compile("(?:https?|unixs?)://([^/]*)(.*)");

    private final V2Context context;
    private final OutputBuffer out;

    V2MemberCommands(V2Context context) {
        this.context = context;
        this.out = context.out();
    }

    /** @throws V2CallException if a request fails */
    void run(String command) throws InterruptedException {
        switch (command) {
            case "member list" -> list();
            case "member add" -> add();
            case "member remove" -> remove();
            case "member update" -> update();
            case "cluster-health" -> checkCluster();
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
    }

    private void list() throws InterruptedException {
        context.positional(0, "No arguments accepted");
        List<V2JsonObject> members = context.client().members();
        String leader;
        try {
            V2Response response = context.send(new V2Request("GET", MEMBERS + "/leader"));
            leader = response.json().string("id");
        } catch (V2CallException failure) {
            throw V2Context.error("Failed to get leader:  ", failure);
        }
        for (V2JsonObject member : members) {
            String id = member.string("id");
            String peerUrls = "peerURLs=" + String.join(",", member.strings("peerURLs"));
            if (member.string("name").isEmpty()) {
                out.line(id + "[unstarted]: " + peerUrls);
            } else {
                out.line(id + ": name=" + member.string("name") + " " + peerUrls + " clientURLs="
                        + String.join(",", member.strings("clientURLs")) + " isLeader=" + id.equals(leader));
            }
        }
    }

    private void add() throws InterruptedException {
        List<String> words = context.positional(2, "Provide a name and a single member peerURL");
        String name = words.get(0);
        V2Request request = new V2Request("POST", MEMBERS).json(peerUrls(words.get(1)));
        String id = context.send(request).json().string("id");
        out.line("Added member named " + name + " with ID " + id + " to cluster");
        List<String> cluster = new ArrayList<>();
        for (V2JsonObject member : context.client().members()) {
            for (String url : member.strings("peerURLs")) {
                cluster.add((member.string("id").equals(id) ? name : member.string("name")) + "=" + url);
            }
        }
        out.line("").line("ETCD_NAME=" + GoStringLiterals.quote(name));
        out.line("ETCD_INITIAL_CLUSTER=" + GoStringLiterals.quote(String.join(",", cluster)));
        out.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }

    private void remove() throws InterruptedException {
        String id = context.positional(1, "Provide a single member ID").get(0);
        List<V2JsonObject> members;
        try {
            members = context.client().members();
        } catch (V2CallException failure) {
            throw V2Context.error("Error while verifying ID against known members: ", failure);
        }
        if (members.stream().noneMatch(member -> member.string("id").equals(id))) {
            throw ExitException.error("Couldn't find a member in the cluster with an ID of " + id + "."
                    + members.stream()
                            .filter(member -> member.string("name").equals(id))
                            .map(member -> "\nHint: the member named " + id + " has the ID " + member.string("id"))
                            .findFirst()
                            .orElse(""));
        }
        try {
            V2Response response = context.send(new V2Request("DELETE", MEMBERS + "/" + id));
            if (response.status() != GONE) {
                response.requireSuccess();
            }
        } catch (V2CallException failure) {
            throw V2Context.error("Received an error trying to remove member " + id + ": ", failure);
        }
        out.line("Removed member " + id + " from cluster");
    }

    private void update() throws InterruptedException {
        List<String> words = context.positional(
                2,
                "Provide an ID and a list of comma separated peerURL (0xabcd http://example.com,http://example1.com)");
        String body = peerUrls(words.get(1).split(",", -1));
        context.send(new V2Request("PUT", MEMBERS + "/" + words.get(0)).json(body))
                .requireSuccess();
        out.line("Updated member with ID " + words.get(0) + " in cluster");
    }

    /** The body of a request with these peer URLs, which are checked. */
    private static String peerUrls(String... urls) {
        JsonText json = new JsonText().open('{').name("peerURLs").open('[');
        for (String given : urls) {
            String url = given.strip();
            Matcher parts = PEER_URL.matcher(url);
            if (!parts.matches()) {
                throw ExitException.error("URL scheme must be http, https, unix, or unixs: " + url);
            }
            if (parts.group(1).lastIndexOf(':') <= parts.group(1).lastIndexOf(']')) {
                throw ExitException.error("URL address does not have the form \"host:port\": " + url);
            }
            if (!parts.group(2).isEmpty()) {
                throw ExitException.error("URL must not contain a path: " + url);
            }
            json.string(url);
        }
        return json.close(']').close('}').toString();
    }

    private void checkCluster() throws InterruptedException {
        boolean isForever = context.arguments().isTrue("forever");
        if (isForever) {
            context.succeedOnSignal();
        }
        V2Client client = context.clientWithoutSync();
        List<V2JsonObject> members;
        try {
            members = client.members();
        } catch (V2CallException failure) {
            out.line("cluster may be unhealthy: failed to list members");
            throw context.fail(V2ExitCode.SERVER_ERROR, failure);
        }
        boolean isHealthy = checkMembers(client, members);
        while (isForever) {
            out.line("\nnext check after " + CHECK_INTERVAL_SECONDS + " second...\n")
                    .flush();
            TimeUnit.SECONDS.sleep(CHECK_INTERVAL_SECONDS);
            checkMembers(client, members);
        }
        if (!isHealthy) {
            throw ExitException.silent(V2ExitCode.UNHEALTHY.number());
        }
    }

    /** Prints the health of each member and of the cluster, and returns whether all members are healthy. */
    private boolean checkMembers(V2Client client, List<V2JsonObject> members) throws InterruptedException {
        int healthy = 0;
        for (V2JsonObject member : members) {
            healthy += checkMember(client, member.string("id"), member.strings("clientURLs")) ? 1 : 0;
            out.flush();
        }
        if (healthy == members.size()) {
            out.line("cluster is healthy");
            return true;
        }
        out.line(healthy == 0 ? "cluster is unavailable" : "cluster is degraded");
        return false;
    }

    private boolean checkMember(V2Client client, String id, List<String> urls) throws InterruptedException {
        for (String url : urls) {
            String problem;
            try {
                Optional<V2JsonObject> response = V2JsonObject.parse(
                        client.sendTo(url, new V2Request("GET", "/health")).body());
                if (response.isPresent()) {
                    boolean isHealthy = response.get().isTrue("health");
                    String state = isHealthy ? "healthy" : "unhealthy";
                    out.line("member " + id + " is " + state + ": got " + state + " result from " + url);
                    return isHealthy;
                }
                problem = "the response is not JSON";
            } catch (V2CallException failure) {
                problem = "Get " + GoStringLiterals.quote(url + "/health") + ": " + failure.text();
            }
            out.line("failed to check the health of member " + id + " on " + url + ": " + problem);
        }
        out.line("member " + id + " is unreachable: "
                + (urls.isEmpty()
                        ? "no available published client urls"
                        : "[" + String.join(" ", urls) + "] are all unreachable"));
        return false;
    }
}
