package dev.pharos.testkit.etcd;

import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs a member of a real etcd as a separate process. By default it is a cluster of its own, on loopback and free
 * ports; {@link #builder} has the options. Data folder and addresses stay the same when it is restarted. Only the
 * thread that created it may start and stop it; any thread may read its properties.
 */
public final class EtcdProcess implements AutoCloseable {
    private static final Path PROGRAM = Path.of(System.getProperty("pharos.etcd", "/usr/bin/etcd"));
    private static final long TIMEOUT_SECONDS = 60;
    private static final long POLL_MILLIS = 10;
    private static final int HEALTH_TIMEOUT_MILLIS = 5_000;
    private static final Pattern VERSION = Pattern.compile("etcd Version: (\\S+)");

    private final Path folder;
    private final String clientUrl;
    private final List<String> command;
    private volatile @Nullable Process process;

    private EtcdProcess(Builder builder) {
        this.folder = builder.folder;
        this.clientUrl = builder.clientUrl;
        this.command = builder.command();
    }

    /**
     * Begins to configure a member.
     *
     * @param folder for the log, and by default for the data; created if it is missing
     */
    public static Builder builder(Path folder) {
        requireInstalled();
        return new Builder(folder);
    }

    /** The path of the etcd program: the system property {@code pharos.etcd}, or else the one of Debian's package. */
    public static Path program() {
        return PROGRAM;
    }

    /**
     * The program whose {@code snapshot restore} suits this etcd: Debian's etcdctl, or from 3.6 on the etcdutl beside
     * it. An older tool leaves the backup's members in the database, where newer releases look for them.
     */
    public static Path restoreProgram() {
        return Prerequisites.program(
                isAtLeast36() ? PROGRAM.resolveSibling("etcdutl").toString() : "/usr/bin/etcdctl");
    }

    /** Declares etcd as a {@linkplain Prerequisites#require prerequisite} of the running test. */
    public static void requireInstalled() {
        Prerequisites.program(PROGRAM.toString());
    }

    /** Returns the version of the program, such as {@code 3.4.23}. */
    public static String version() {
        requireInstalled();
        try (InputStream out =
                new ProcessBuilder(PROGRAM.toString(), "--version").start().getInputStream()) {
            String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            Matcher version = VERSION.matcher(text);
            if (!version.find()) {
                throw new IllegalStateException(PROGRAM + " printed no version: " + text);
            }
            return version.group(1);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns whether the program is release 3.6 or later. */
    public static boolean isAtLeast36() {
        return version().matches("3\\.([6-9]|[1-9][0-9])\\..*");
    }

    /**
     * Prepares a cluster for Pharos members as the migration guide describes: etcd 3.7 must be downgraded to 3.6. Does
     * nothing for older releases.
     *
     * @param clientUrls of all members, which must need neither TLS nor a user
     */
    public static void downgradeForPharos(List<String> clientUrls) {
        if (!version().startsWith("3.7.")) {
            return;
        }
        HttpRequest downgrade = HttpRequest.newBuilder(URI.create(clientUrls.get(0) + "/v3/maintenance/downgrade"))
                .POST(BodyPublishers.ofString("{\"action\":\"ENABLE\",\"version\":\"3.6\"}"))
                .build();
        Await.until("the downgrade starts", () -> responseTo(downgrade).contains("\"version\""));
        for (String url : clientUrls) {
            HttpRequest version =
                    HttpRequest.newBuilder(URI.create(url + "/version")).build();
            Await.until(url + " speaks 3.6", () -> responseTo(version).contains("\"etcdcluster\":\"3.6.0\""));
        }
    }

    private static String responseTo(HttpRequest request) {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return client.sendAsync(request, BodyHandlers.ofString()).join().body();
    }

    /**
     * Starts etcd and waits until it serves requests.
     *
     * @param folder for the data and the log
     * @throws IllegalStateException if etcd doesn't serve requests within a minute
     */
    public static EtcdProcess start(Path folder) throws InterruptedException {
        return builder(folder).start();
    }

    /** Starts etcd again with the same data and addresses. Does nothing if it is running. */
    public void start() throws InterruptedException {
        if (!isAlive()) {
            launch();
            awaitReady(this::isHealthy);
        }
    }

    /** Like {@link #start()}, but doesn't wait until etcd serves requests. */
    public void launch() {
        if (isAlive()) {
            return;
        }
        try {
            Files.createDirectories(folder);
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /**
     * Waits until a readiness check passes. Kills the process if the wait fails.
     *
     * @throws IllegalStateException with etcd's log, if the process ends or isn't ready within a minute
     */
    public void awaitReady(BooleanSupplier isReady) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        try {
            while (!isReady.getAsBoolean()) {
                if (process().waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
                    throw new IllegalStateException("etcd does not serve, see " + log() + ":\n" + logText());
                }
            }
        } catch (RuntimeException | InterruptedException failure) {
            kill();
            throw failure;
        }
    }

    /** The health endpoint reports success only when there is a leader. */
    private boolean isHealthy() {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create(clientUrl + "/health").toURL().openConnection();
            connection.setReadTimeout(HEALTH_TIMEOUT_MILLIS);
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Stops the process and waits until it has ended. Does nothing if it isn't running. */
    public void stop() {
        Process running = process();
        running.destroy();
        try {
            if (!running.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (InterruptedException interrupted) {
            kill();
            Thread.currentThread().interrupt();
        }
    }

    /** Kills the process like {@code kill -9}, and waits until it has ended. */
    public void kill() {
        process().destroyForcibly().onExit().join();
    }

    public boolean isAlive() {
        Process latest = process;
        return latest != null && latest.isAlive();
    }

    /** The process that was started last, for its id and exit code. */
    public Process process() {
        return Objects.requireNonNull(process);
    }

    /** The file with the output of all runs. */
    public Path log() {
        return folder.resolve("etcd.log");
    }

    public String logText() {
        try {
            return new String(Files.readAllBytes(log()), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public String clientUrl() {
        return clientUrl;
    }

    /** The address for clients, as {@code host:port}. */
    public String endpoint() {
        return URI.create(clientUrl).getAuthority();
    }

    @Override
    public void close() {
        stop();
    }

    /** Returns an HTTP URL with a {@link FreePort}. */
    public static String freeUrl() {
        return "http://127.0.0.1:" + FreePort.next();
    }

    /** The data directory, URLs and flags of a member. */
    public static final class Builder {
        private final Path folder;
        private final List<String> flags = new ArrayList<>();
        private Path dataDir;
        private String clientUrl = freeUrl();
        private String peerUrl = freeUrl();

        private Builder(Path folder) {
            this.folder = folder;
            this.dataDir = folder.resolve("data");
        }

        public Builder dataDir(Path directory) {
            dataDir = directory;
            return this;
        }

        public Builder clientUrl(String url) {
            clientUrl = url;
            return this;
        }

        public Builder peerUrl(String url) {
            peerUrl = url;
            return this;
        }

        /** Adds flags. With {@code --name}, the caller is responsible for {@code --initial-cluster}, too. */
        public Builder flags(List<String> more) {
            flags.addAll(more);
            return this;
        }

        public Builder flags(String... more) {
            return flags(List.of(more));
        }

        /** Starts the member and waits until {@code /health} reports success, which needs a quorum and no alarm. */
        public EtcdProcess start() throws InterruptedException {
            EtcdProcess etcd = new EtcdProcess(this);
            etcd.start();
            return etcd;
        }

        /** Starts the member without waiting, for example because it needs other members or requires TLS. */
        public EtcdProcess launch() {
            EtcdProcess etcd = new EtcdProcess(this);
            etcd.launch();
            return etcd;
        }

        private List<String> command() {
            List<String> words = new ArrayList<>(List.of(
                    PROGRAM.toString(),
                    "--data-dir=" + dataDir,
                    "--logger=zap",
                    "--listen-client-urls=" + clientUrl,
                    "--advertise-client-urls=" + clientUrl,
                    "--listen-peer-urls=" + peerUrl,
                    "--initial-advertise-peer-urls=" + peerUrl));
            if (flags.stream().noneMatch(flag -> flag.startsWith("--name"))) {
                words.add("--initial-cluster=default=" + peerUrl);
            }
            words.addAll(flags);
            return words;
        }
    }
}
