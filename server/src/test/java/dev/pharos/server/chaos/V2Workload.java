package dev.pharos.server.chaos;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.server.api.v2.V2Client;
import dev.pharos.server.api.v2.V2Client.Reply;
import dev.pharos.testkit.await.Pause;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The clients of the v2 API in one round, and the checks of what they were told. They append in-order keys, increment a
 * counter by compare-and-swap, and fill directories that expire or are deleted. Thread-safe.
 */
final class V2Workload {

    private static final int CLIENTS = 2;

    private final Supplier<List<Integer>> ports;
    private final String directory;
    private final RequestCounter requests;
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final Set<Long> indexes = ConcurrentHashMap.newKeySet();
    private final AtomicLong highestIndex = new AtomicLong();
    private final Map<String, String> appended = new ConcurrentHashMap<>();
    private final AtomicInteger increments = new AtomicInteger();
    private final AtomicInteger possibleIncrements = new AtomicInteger();

    V2Workload(Supplier<List<Integer>> ports, int round, RequestCounter requests) {
        this.ports = ports;
        this.directory = "/round-" + round;
        this.requests = requests;
    }

    List<Runnable> clients(SplittableRandom random) {
        return Stream.generate(random::split)
                .limit(CLIENTS)
                .<Runnable>map(own -> () -> work(own))
                .toList();
    }

    private void work(SplittableRandom random) {
        while (!requests.isOver()) {
            List<Integer> all = ports.get();
            V2Client member = at(all.get(random.nextInt(all.size())));
            String scratch = "/keys" + directory + "/scratch/" + random.nextInt(3);
            try {
                switch (random.nextInt(8)) {
                    case 0, 1, 2 -> append(member, Long.toHexString(random.nextLong()));
                    case 3, 4 -> increment(member);
                    case 5 -> write(member, "PUT", scratch + "/" + random.nextInt(5), "ttl=" + random.nextInt(2));
                    case 6 -> write(member, "PUT", scratch, "prevExist=true&ttl=1");
                    default -> write(member, "DELETE", scratch + "?recursive=true", "");
                }
            } catch (UncheckedIOException unreachable) {
                requests.rejected(unreachable);
            }
            Pause.millis(random.nextInt(20));
        }
    }

    private static V2Client at(int port) {
        return V2Client.at("http://127.0.0.1:" + port);
    }

    private void append(V2Client member, String value) {
        Reply reply = write(member, "POST", "/keys" + directory + "/queue", "value=" + value);
        if (reply.status() == 201) {
            appended.put(reply.node().get("key").getAsString(), value);
        }
    }

    private void increment(V2Client member) {
        String key = "/keys" + directory + "/counter";
        long known = highestIndex.get();
        Reply read = member.get(key + "?quorum=true");
        if (read.status() != 200 && read.status() != 404) {
            return;
        }
        if (read.index() < known) {
            violations.add("a v2 quorum read has index " + read.index() + " after " + known + " was acknowledged");
        }
        String form = read.status() == 404
                ? "prevExist=false&value=1"
                : "prevIndex=" + read.node().get("modifiedIndex") + "&value=" + (Integer.parseInt(read.value()) + 1);
        possibleIncrements.incrementAndGet();
        int status = write(member, "PUT", key, form).status();
        if (status == 412) {
            possibleIncrements.decrementAndGet();
        } else if (status < 300) {
            increments.incrementAndGet();
        }
    }

    private Reply write(V2Client member, String method, String path, String form) {
        long known = highestIndex.get();
        Reply reply = member.call(method, path, form);
        if (reply.status() < 300) {
            if (reply.index() <= known || !indexes.add(reply.index())) {
                violations.add("the v2 index " + reply.index() + " is reused or not above " + known + ": " + reply);
            }
            highestIndex.accumulateAndGet(reply.index(), Math::max);
        }
        return reply;
    }

    int acknowledged() {
        return indexes.size();
    }

    /** Checks all rounds so far against the tree, which must be the same on all members. Call it after the faults. */
    static List<String> judge(List<V2Workload> rounds, List<Integer> ports) {
        List<Reply> trees = List.of();
        for (int attempt = 0; attempt < 300 && !haveSameIndex(trees); attempt++) {
            // Keys may still expire between the reads.
            Pause.millis(attempt == 0 ? 0 : 100);
            trees = ports.stream()
                    .map(port -> at(port).get("/keys/?recursive=true&quorum=true"))
                    .toList();
        }
        if (!haveSameIndex(trees)) {
            return List.of("the members don't reach the same v2 index: "
                    + trees.stream().map(Reply::headers).toList());
        }
        List<String> broken = new ArrayList<>();
        if (trees.stream()
                        .map(tree -> tree.body().replaceAll(",\"ttl\":-?\\d+", ""))
                        .distinct()
                        .count()
                > 1) {
            broken.add("the members have different v2 trees at index "
                    + trees.get(0).index());
        }
        Map<String, String> values = new HashMap<>();
        collect(trees.get(0).node(), values);
        rounds.forEach(round -> round.judge(values, broken));
        return broken;
    }

    private static boolean haveSameIndex(List<Reply> trees) {
        return trees.stream().allMatch(tree -> tree.status() == 200)
                && trees.stream().map(Reply::index).distinct().count() == 1;
    }

    private static void collect(JsonObject node, Map<String, String> values) {
        if (node.has("value")) {
            values.put(node.get("key").getAsString(), node.get("value").getAsString());
        } else if (node.has("nodes")) {
            for (JsonElement child : node.getAsJsonArray("nodes")) {
                collect(child.getAsJsonObject(), values);
            }
        }
    }

    private void judge(Map<String, String> values, List<String> broken) {
        broken.addAll(violations);
        appended.forEach((key, value) -> {
            if (!value.equals(values.get(key))) {
                broken.add("the acknowledged v2 key " + key + " has the value " + values.get(key) + ", not " + value);
            }
        });
        Set<String> queued = new HashSet<>();
        values.forEach((key, value) -> {
            if (key.startsWith(directory + "/queue/") && !queued.add(value)) {
                broken.add("a v2 write was applied twice: " + key);
            }
        });
        int counter = Integer.parseInt(values.getOrDefault(directory + "/counter", "0"));
        if (counter < increments.get() || counter > possibleIncrements.get()) {
            broken.add(
                    "the v2 counter is " + counter + " after " + increments + " to " + possibleIncrements + " swaps");
        }
    }
}
