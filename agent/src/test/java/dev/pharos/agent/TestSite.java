package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.testservers.ServerProcesses;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A site with its cluster, and the agents that import into it. */
final class TestSite implements AutoCloseable {
    final String name;
    final Client client;
    private final Path folder;
    private final List<String> endpoints;
    private final MemberAction stop;
    private final MemberAction start;
    private final Runnable closeCluster;
    private final List<AgentLifecycle> agents = new ArrayList<>();

    private interface MemberAction {
        void run(int member) throws InterruptedException;
    }

    private TestSite(
            Path parent,
            String name,
            List<String> endpoints,
            MemberAction stop,
            MemberAction start,
            Runnable closeCluster) {
        this.name = name;
        this.folder = parent.resolve(name);
        this.endpoints = endpoints;
        this.stop = stop;
        this.start = start;
        this.closeCluster = closeCluster;
        this.client = TestAgent.operator(endpoints.toArray(String[]::new));
    }

    /** Starts a site with one member in this JVM. */
    static TestSite embedded(Path parent, String name, String... flags) throws InterruptedException {
        LocalCluster cluster = LocalCluster.start(clusterFolder(parent, name), flags);
        LocalServer member = cluster.member(0);
        return new TestSite(
                parent,
                name,
                List.of(member.endpoint()),
                only -> member.stop(),
                only -> member.start(),
                cluster::close);
    }

    /** Returns a site whose members are stopped with SIGKILL. They must have been started in {@link #clusterFolder}. */
    static TestSite of(Path parent, String name, ServerProcesses members) {
        return new TestSite(parent, name, List.of(members.endpoints()), members::kill, members::start, members::close);
    }

    static Path clusterFolder(Path parent, String name) {
        return parent.resolve(name).resolve("cluster");
    }

    /** Returns the members' addresses, with commas between them. */
    String endpoints() {
        return String.join(",", endpoints);
    }

    static String instance(String host) {
        return "{\"host\":\"" + host + "\",\"ports\":{\"http\":80}}";
    }

    TestAgent newAgent() throws IOException {
        return TestAgent.in(Files.createTempDirectory(folder, "agent"));
    }

    /** Secures this site, and adds an application that imports some sites. Returns the flag with its credentials. */
    String addImporter(String application, String... sites) {
        return TestAgent.addApplication(folder, endpoints.get(0), application, Map.of(Grant.IMPORTS, List.of(sites)));
    }

    TestAgent startAgent(String... flags) throws IOException {
        TestAgent agent = newAgent();
        agents.add(agent.start(
                endpoints(),
                Stream.concat(Stream.of("--site=" + name), Stream.of(flags)).toArray(String[]::new)));
        return agent;
    }

    void stopAgents() {
        agents.forEach(AgentLifecycle::close);
        agents.clear();
    }

    long put(String key, String value) {
        return client.kv().put(key, value).revision();
    }

    void export(String service, String... hosts) {
        put("discovery/" + service + "/settings", "{\"export\":\"true\"}");
        Stream.of(hosts).forEach(host -> put("discovery/" + service + "/instances/" + host, instance(host)));
    }

    /** Returns the values below a prefix, by the rest of their keys. */
    Map<String, String> read(String prefix) {
        return read(client, prefix, 0);
    }

    static Map<String, String> read(Client client, String prefix, long revision) {
        Map<String, String> values = new TreeMap<>();
        client.kv()
                .get(Get.prefix(prefix).atRevision(revision))
                .keyValues()
                .forEach(pair -> values.put(
                        pair.key().toUtf8().substring(prefix.length()),
                        pair.value().toUtf8()));
        return values;
    }

    Optional<SiteLink> link(String site, String prefix) {
        Map<String, String> keys = read(SiteKeys.LINKS);
        return InternalRegistryKeys.readLink(
                new SiteKeys(site),
                prefix,
                key -> Optional.ofNullable(keys.get(key.substring(SiteKeys.LINKS.length())))
                        .map(Bytes::fromUtf8));
    }

    void awaitState(String site, String prefix, SiteLink.State state) {
        TestAgent.await(() -> assertThat(link(site, prefix).orElseThrow()).returns(state, SiteLink::state));
    }

    void awaitProblem(String site, String prefix, String text) {
        TestAgent.await(
                () -> assertThat(link(site, prefix).orElseThrow().problem()).contains(text));
    }

    void awaitCopy(TestSite source, String prefix) {
        TestAgent.await(
                () -> assertThat(read("sites/" + source.name + "/" + prefix)).isEqualTo(source.read(prefix)));
    }

    /** Saves the members' files, as a backup of their disks does. */
    void backUp() throws IOException, InterruptedException {
        replace(folder.resolve("cluster"), folder.resolve("backup"));
    }

    /** Returns to the saved files. The cluster keeps its id, and counts the same revisions again. */
    void restore() throws IOException, InterruptedException {
        replace(folder.resolve("backup"), folder.resolve("cluster"));
    }

    private void replace(Path from, Path to) throws IOException, InterruptedException {
        Prerequisites.linux("its shell");
        forAllMembers(stop);
        assertThat(TestAgent.run("sh", "-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", from.toString(), to.toString()))
                .isEmpty();
        forAllMembers(start);
    }

    private void forAllMembers(MemberAction action) throws InterruptedException {
        for (int member = 0; member < endpoints.size(); member++) {
            action.run(member);
        }
    }

    @Override
    public void close() {
        stopAgents();
        client.close();
        closeCluster.run();
    }
}
