package dev.pharos.dist;

import static dev.pharos.dist.Packages.at;
import static dev.pharos.dist.Packages.listAt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the pods of a rendered chart in the real image, as a kubelet would. All pods share this machine's network, so
 * each listens at a loopback address of its own instead of 0.0.0.0.
 */
final class PodRunner implements AutoCloseable {
    static final String PASSWORD = "a secret";

    private final Path folder;
    private final String name;
    private final String searchPath;
    private final String network = "127.%d.%d.".formatted(new Random().nextInt(1, 255), new Random().nextInt(255));
    private final Map<Integer, Process> pods = new HashMap<>();
    private List<Object> manifests = List.of();

    /** @param name the full name of the release */
    PodRunner(Path folder, String name) throws IOException, InterruptedException {
        this.folder = folder;
        this.name = name;
        this.searchPath = Packages.searchPath(Packages.unpackImage(folder));
        for (String mountPoint :
                List.of("snapshots", "bitnami/etcd", "etc/pharos/client", "etc/pharos/peer", "etc/pharos/auth")) {
            Files.createDirectories(folder.resolve("root").resolve(mountPoint));
        }
        Files.write(
                hosts(),
                IntStream.range(0, 7)
                        .mapToObj(pod -> address(pod) + " " + host(pod))
                        .toList());
    }

    Path hosts() {
        return folder.resolve("root/etc/hosts");
    }

    String address(int pod) {
        return network + (pod + 1);
    }

    String host(int pod) {
        return "%s-%d.%s-headless.test.svc.cluster.local".formatted(name, pod, name);
    }

    /** Returns the folder of a claim or a secret. */
    Path volume(String volume) throws IOException {
        Path path = Files.createDirectories(folder.resolve("volumes").resolve(volume));
        Files.setAttribute(path, "unix:uid", 1001);
        return path;
    }

    void render(String... options) throws IOException, InterruptedException {
        ProcessBuilder helm = new ProcessBuilder(
                "helm", "template", name, Packages.file("-chart.tgz").toString(), "--namespace=test");
        helm.command().addAll(List.of(options));
        manifests = Packages.parse(Packages.run(helm));
        for (Object secret : manifests) {
            if ("Secret".equals(at(secret, "kind"))) {
                for (Map.Entry<?, ?> entry : ((Map<?, ?>) at(secret, "data")).entrySet()) {
                    Path file = volume((String) at(secret, "metadata", "name")).resolve((String) entry.getKey());
                    // In a cluster, the chart looks up an existing secret.
                    if (!Files.exists(file)) {
                        Files.write(file, Base64.getDecoder().decode((String) entry.getValue()));
                    }
                }
            }
        }
    }

    Object manifest(String kind, String suffix) {
        return manifests.stream()
                .filter(each -> kind.equals(at(each, "kind")) && (name + suffix).equals(at(each, "metadata", "name")))
                .findFirst()
                .orElseThrow();
    }

    void start(int pod) throws IOException, InterruptedException {
        Object spec = at(manifest("StatefulSet", ""), "spec", "template", "spec");

        adopt(pod, command(spec, at(spec, "containers", 0), pod));
    }

    /** Runs shell commands with the variables and the files of a pod, as {@code kubectl exec} does. */
    String exec(int pod, String commands) throws IOException, InterruptedException {
        Object spec = at(manifest("StatefulSet", ""), "spec", "template", "spec");
        Map<Object, Object> container = new HashMap<>((Map<?, ?>) at(spec, "containers", 0));
        container.put("command", List.of("/bin/sh", "-ec", commands));
        return Packages.run(command(spec, container, pod)).strip();
    }

    /** Starts any program in the place of a pod. */
    void adopt(int pod, ProcessBuilder program) throws IOException {
        pods.put(
                pod,
                program.redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                folder.resolve(pod + ".log").toFile()))
                        .start());
    }

    void kill(int pod) {
        Process process = pods.remove(pod);
        // The parent ends when its child has released all files and ports.
        process.children().forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    void awaitReady(int pod) {
        Object probe = at(manifest("StatefulSet", ""), "spec", "template", "spec", "containers", 0, "readinessProbe");
        URI url = URI.create("http://" + address(pod) + ":2381" + at(probe, "httpGet", "path"));
        await().atMost(Duration.ofMinutes(3)).untilAsserted(() -> {
            int status = new ProcessBuilder("curl", "-sf", "--noproxy", "*", url.toString())
                    .start()
                    .waitFor();
            assertThat(status)
                    .as("%s", Files.readString(folder.resolve(pod + ".log")))
                    .isZero();
        });
    }

    void runJob(String suffix) throws IOException, InterruptedException {
        Object spec = suffix.equals("-snapshot")
                ? at(manifest("CronJob", suffix), "spec", "jobTemplate", "spec", "template", "spec")
                : at(manifest("Job", suffix), "spec", "template", "spec");
        Packages.run(command(spec, at(spec, "containers", 0), -1));
    }

    /** Runs etcdctl in the image, without TLS and users unless the arguments ask for them. */
    String etcdctl(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder command = container(List.of(), Map.of(), List.of("etcdctl"));
        command.command().addAll(List.of(arguments));
        return Packages.run(command).strip();
    }

    private ProcessBuilder command(Object spec, Object container, int pod) throws IOException {
        List<String> mounts = new ArrayList<>();
        for (Object mount : listAt(container, "volumeMounts")) {
            mounts.add(volume(source(spec, at(mount, "name"), pod)) + ":" + at(mount, "mountPath"));
        }
        return container(mounts, environment(container, pod), listAt(container, "command"));
    }

    private String source(Object spec, Object volumeName, int pod) {
        return listAt(spec, "volumes").stream()
                .filter(volume -> volumeName.equals(at(volume, "name")))
                .flatMap(volume ->
                        Stream.of(at(volume, "secret", "secretName"), at(volume, "persistentVolumeClaim", "claimName")))
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .findFirst()
                .orElse(volumeName + "-" + name + "-" + pod);
    }

    private Map<String, String> environment(Object container, int pod) {
        Map<String, String> variables = new HashMap<>(Map.of("PHAROS_JAVA_OPTS", "-XX:TieredStopAtLevel=1"));
        for (Object source : listAt(container, "envFrom")) {
            Object map = at(source, "configMapRef", "name");
            manifests.stream()
                    .filter(each -> "ConfigMap".equals(at(each, "kind"))
                            && map.equals(at(each, "metadata", "name"))
                            && at(each, "data") != null)
                    .forEach(each -> ((Map<?, ?>) at(each, "data"))
                            .forEach((key, value) -> variables.put((String) key, (String) value)));
        }
        for (Object variable : listAt(container, "env")) {
            String value =
                    at(variable, "valueFrom", "fieldRef") != null ? "$(PHAROS_NAME)" : (String) at(variable, "value");
            // As in Kubernetes, a value may refer to an earlier variable.
            variables.put(
                    (String) at(variable, "name"),
                    value.replace("$(PHAROS_NAME)", name + "-" + pod).replace("0.0.0.0", address(pod)));
        }
        return variables;
    }

    private ProcessBuilder container(List<String> mounts, Map<String, String> variables, List<?> command) {
        List<String> line = new ArrayList<>(List.of(
                "unshare",
                "--mount",
                "--pid",
                "--kill-child",
                Packages.SCRIPTS.resolve("container").toString(),
                folder.resolve("root").toString()));
        line.addAll(mounts);
        line.add("--");
        command.forEach(word -> line.add(((String) word).replace("$$", "$")));
        ProcessBuilder builder = new ProcessBuilder(line);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("IMAGE_PATH", searchPath);
        builder.environment().putAll(variables);
        return builder;
    }

    @Override
    public void close() {
        List.copyOf(pods.keySet()).forEach(this::kill);
    }
}
