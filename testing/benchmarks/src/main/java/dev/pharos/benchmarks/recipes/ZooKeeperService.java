package dev.pharos.benchmarks.recipes;

import dev.pharos.benchmarks.cluster.DelayedNetwork;
import dev.pharos.benchmarks.cluster.MemberProcess;
import dev.pharos.benchmarks.load.Endpoint;
import dev.pharos.benchmarks.load.LoadException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** ZooKeeper with the settings of its sample configuration and start script, and Curator's recipes. */
final class ZooKeeperService implements Service {
    private static final long START_SECONDS = 120;

    private final List<MemberProcess> members = new ArrayList<>();
    private final DelayedNetwork network;

    /** @param port the first of consecutive ports, three for each member */
    ZooKeeperService(Path folder, int port, int size, DelayedNetwork network) throws IOException {
        this.network = network;
        for (int id = 0; id < size; id++) {
            StringBuilder peers = new StringBuilder();
            for (int other = 0; size > 1 && other < size; other++) {
                int quorumPort = other == id ? port + size + other : network.portTo(port + size + other);
                peers.append("server.%d=127.0.0.1:%d:%d%n".formatted(other, quorumPort, port + 2 * size + other));
            }
            Path data = Files.createDirectories(folder.resolve("m" + id));
            Files.writeString(data.resolve("myid"), Integer.toString(id));
            Path config = Files.writeString(
                    data.resolve("zoo.cfg"), """
                    tickTime=2000
                    initLimit=10
                    syncLimit=5
                    maxClientCnxns=0
                    admin.enableServer=false
                    clientPortAddress=127.0.0.1
                    """ + "clientPort=" + (port + id) + "\ndataDir=" + data + "\n" + peers);
            List<String> command = new ArrayList<>(RecipesMain.java(QuorumPeerMain.class, "-Xmx1000m"));
            command.add(config.toString());
            members.add(new MemberProcess(new Endpoint("127.0.0.1", port + id), command, folder.resolve("log" + id)));
        }
        members.forEach(MemberProcess::start);
    }

    @Override
    public Program connect() throws InterruptedException {
        String addresses = members.stream()
                .map(member -> "127.0.0.1:" + network.portTo(member.endpoint().port()))
                .collect(Collectors.joining(","));
        // Curator's introduction waits a second before the first retry, which would be most of a failover.
        CuratorFramework curator = CuratorFrameworkFactory.newClient(addresses, new ExponentialBackoffRetry(10, 10));
        curator.start();
        curator.blockUntilConnected();
        return new CuratorProgram(curator);
    }

    @Override
    public List<MemberProcess> members() {
        return members;
    }

    @Override
    public MemberProcess awaitLeader() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (System.nanoTime() - deadline < 0) {
            List<String> modes = members.stream().map(ZooKeeperService::mode).toList();
            int leader = Math.max(modes.indexOf("leader"), modes.indexOf("standalone"));
            if (leader >= 0 && !modes.contains("")) {
                return members.get(leader);
            }
            Thread.sleep(50);
        }
        throw new LoadException("ZooKeeper has no leader", null);
    }

    /** Empty if the member doesn't serve. */
    private static String mode(MemberProcess member) {
        try {
            return FourLetterWordMain.send4LetterWord(
                            "127.0.0.1", member.endpoint().port(), "srvr")
                    .lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .map(line -> line.substring("Mode: ".length()))
                    .collect(Collectors.joining());
        } catch (IOException | X509Exception notYet) {
            return "";
        }
    }

    @Override
    public void close() {
        try {
            for (MemberProcess member : members) {
                member.kill();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class CuratorProgram implements Program {
        private final CuratorFramework curator;
        private final List<Runnable> endings = new ArrayList<>();

        /** Setting a node that exists takes one request instead of two. */
        private boolean isWritten;

        CuratorProgram(CuratorFramework curator) {
            this.curator = curator;
        }

        @Override
        public Step lock(String name, Runnable work) {
            InterProcessMutex lock = new InterProcessMutex(curator, "/" + name);
            return () -> {
                lock.acquire();
                work.run();
                lock.release();
            };
        }

        @Override
        public Step writeUnderLock(String name) {
            InterProcessMutex lock = new InterProcessMutex(curator, "/" + name);
            return () -> {
                lock.acquire();
                if (isWritten) {
                    curator.setData().forPath("/written");
                } else {
                    write();
                    isWritten = true;
                }
                lock.release();
            };
        }

        @Override
        public Step increment(String name) {
            return new DistributedAtomicLong(curator, "/" + name, new RetryForever(1))::increment;
        }

        @Override
        public Step produce(String name) {
            SimpleDistributedQueue queue = new SimpleDistributedQueue(curator, "/" + name);
            return () -> queue.offer("item".getBytes(StandardCharsets.UTF_8));
        }

        /** This queue loses an item if its worker dies, and so needs one write less than ours. */
        @Override
        public void consume(String name, Runnable onItem) {
            SimpleDistributedQueue queue = new SimpleDistributedQueue(curator, "/" + name);
            Thread worker = new Thread(() -> {
                try {
                    while (queue.take() != null) {
                        onItem.run();
                    }
                } catch (Exception closed) {
                    // If it ends earlier, the load fails with a timeout.
                }
            });
            worker.start();
            endings.add(worker::interrupt);
        }

        /** As Curator's service discovery does it, without parsing the instances. */
        @Override
        public void follow(String service, IntConsumer onChange) {
            CuratorCache cache = CuratorCache.build(curator, "/" + service);
            cache.listenable().addListener((type, before, after) -> onChange.accept(cache.size() - 1));
            cache.start();
            endings.add(cache::close);
        }

        @Override
        public Step register(String service, String id) throws Exception {
            String path = curator.create()
                    .creatingParentsIfNeeded()
                    .withMode(CreateMode.EPHEMERAL)
                    .forPath("/" + service + "/" + id, new byte[200]);
            return () -> curator.delete().forPath(path);
        }

        @Override
        public void write() throws Exception {
            curator.create().orSetData().forPath("/written");
        }

        @Override
        public void close() {
            endings.forEach(Runnable::run);
            curator.close();
        }
    }
}
