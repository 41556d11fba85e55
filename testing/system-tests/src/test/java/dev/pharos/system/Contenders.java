package dev.pharos.system;

import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Processes of {@link RecipeClient} that use the same locks and counters. Porcupine judges what they observe. */
final class Contenders implements AutoCloseable {
    private static final Path SOURCE = Path.of("src/test/java/dev/pharos/system/RecipeClient.java");
    private static final int SUCCESSES = 10;

    private final Path judge = Prerequisites.program("pharos-judge");
    private final Path directory;
    private final Map<String, String> environment;
    private final long pauseMillis;
    private final List<Node> nodes = new ArrayList<>();

    Contenders(Path directory, Map<String, String> environment, Duration pause) {
        this.directory = directory;
        this.environment = environment;
        this.pauseMillis = pause.toMillis();
    }

    List<Node> nodes() {
        return nodes;
    }

    void start(String name) throws IOException {
        start(name, Node.application(RecipeClient.class, history(name), pauseMillis));
    }

    /** Starts a client with the libraries of an earlier source tree. */
    void startFrom(Path tree, String name) throws IOException {
        String source = Files.readString(SOURCE).replace("package dev.pharos.system;", "");
        Path file = Files.writeString(directory.resolve(name + ".java"), source);
        String libraries = tree.resolve("target/distribution/lib") + "/*";
        start(
                name,
                List.of(
                        TestJvm.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        libraries,
                        file.toString(),
                        history(name).toString(),
                        Long.toString(pauseMillis)));
    }

    private void start(String name, List<String> command) throws IOException {
        Files.createFile(history(name));
        nodes.add(new Node(name, directory, command, environment));
    }

    private Path history(String name) {
        return directory.resolve(name + ".history");
    }

    /** Waits until each client has written under the lock and has incremented the counter several more times. */
    void awaitProgress() throws IOException {
        List<Long> sizes = new ArrayList<>();
        for (Node node : nodes) {
            sizes.add(Files.size(history(node.name())));
        }
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            long start = sizes.get(i);
            Await.until(node.name() + " makes progress", () -> {
                node.requireRunning();
                Pause.millis(100);
                String added = readFrom(history(node.name()), start);
                return added.split(" write ", -1).length > SUCCESSES && added.split(" add ", -1).length > SUCCESSES;
            });
        }
    }

    private static String readFrom(Path file, long position) throws IOException {
        try (RandomAccessFile input = new RandomAccessFile(file.toFile(), "r")) {
            byte[] rest = new byte[Math.toIntExact(input.length() - position)];
            input.seek(position);
            input.readFully(rest);
            return new String(rest, StandardCharsets.US_ASCII);
        }
    }

    /** Stops the clients, and requires that their history is linearizable. */
    void finishAndJudge() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(judge.toString(), "recipes", directory.toString()));
        for (Node node : nodes) {
            node.finish();
            command.add(history(node.name()).toString());
        }
        try (Node porcupine = new Node("judge", directory, command, Map.of())) {
            System.out.print(porcupine.finish());
        }
    }

    @Override
    public void close() {
        nodes.forEach(Node::close);
    }
}
