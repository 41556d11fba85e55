package dev.pharos.cli.cluster;

import dev.pharos.cli.arguments.ParsedArguments;
import dev.pharos.cli.etcdutl.console.ToolContext;
import dev.pharos.cli.etcdutl.console.ToolLog;
import dev.pharos.cli.etcdutl.datadir.RestoreOptions;
import dev.pharos.cli.etcdutl.datadir.SnapshotRestore;
import dev.pharos.cli.runtime.CommonFlags;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RawProcessArguments;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.wire.proto.etcdserverpb.Member;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What the commands of {@code pharos cluster} do. One command uses an instance. */
final class ClusterOperations implements AutoCloseable {
    private static final int MAX_MEMBERS = 7;
    private static final int DEFAULT_MEMBERS = 3;
    private static final Duration SELF_END_TIMEOUT = Duration.ofSeconds(10);

    private final RunningCommand command;
    private final ParsedArguments arguments;
    private final ClusterFolder folder;
    private final int firstPort;
    private final ClusterCalls calls;
    private final MemberProcesses processes;

    ClusterOperations(RunningCommand command, ClusterFolder folder, int firstPort) {
        this.command = command;
        this.arguments = command.arguments();
        this.folder = folder;
        this.firstPort = firstPort;
        Duration wait = arguments.duration("wait");
        this.calls = new ClusterCalls(
                folder, wait, Duration.ofSeconds(5L * command.processContext().slowdown()));
        this.processes =
                new MemberProcesses(folder, calls, command.processContext().environment(), wait, this::say);
    }

    /** Prints progress. With JSON output, standard output has only the status at the end. */
    private void say(String line) {
        (CommonFlags.isJsonOutput(arguments) ? command.err() : command.out())
                .line(ByteText.ofUnicode(line))
                .flush();
    }

    MemberProcesses processes() {
        return processes;
    }

    /** Returns the members with these names, or all if there are no names. */
    List<LocalMember> named(List<String> names) throws IOException {
        List<LocalMember> members = new ArrayList<>();
        for (String name : new LinkedHashSet<>(names)) {
            members.add(folder.member(name));
        }
        return names.isEmpty() ? folder.members() : members;
    }

    void start(List<String> words) throws IOException, InterruptedException {
        int own = words.size() - Math.max(0, arguments.countAfterDashes());
        boolean hasCount = own == 1 && words.get(0).matches("[0-9]+");
        List<String> names = hasCount ? List.of() : words.subList(0, own);
        List<String> flags = words.subList(own, words.size());
        int count = hasCount ? count(words.get(0)) : DEFAULT_MEMBERS;
        boolean asksForSecurity = arguments.isTrue("secure");
        int size = folder.members().size();
        if (size == 0 && names.isEmpty()) {
            if (asksForSecurity && !folder.isSecure()) {
                folder.createSecrets();
            }
            folder.saveFlags(flags);
            found(count);
        } else if (asksForSecurity && !folder.isSecure()) {
            throw refusal("was created without --secure; choose another folder with --dir");
        } else if (hasCount && count != size) {
            throw refusal("has " + size + " members; use add or remove");
        } else if (!flags.isEmpty()) {
            throw refusal(
                    "has its flags already; change them in " + folder.root().resolve("flags") + ", one on each line");
        }
        List<LocalMember> members = named(names);
        processes.start(members);
        if (folder.isSecure() && (asksForSecurity || !Files.exists(folder.variables()))) {
            calls.enableAuth(members.get(0).clientUrl());
            say("TLS and authentication are on. The password of the user root is in " + folder.rootPassword());
        }
        folder.saveVariables();
        if (names.isEmpty()) {
            say("The web console is at " + members.get(0).clientUrl() + "/ui/");
            say("To point etcdctl and the other clients at this cluster, run: . "
                    + ClusterFolder.quote(folder.variables().toString()));
        }
    }

    private IllegalStateException refusal(String reason) {
        return new IllegalStateException("the cluster in " + folder.root() + " " + reason);
    }

    private static int count(String word) {
        if (!word.matches("[1-" + MAX_MEMBERS + "]")) {
            throw new IllegalArgumentException("a cluster has 1 to " + MAX_MEMBERS + " members, not " + word);
        }
        return Integer.parseInt(word);
    }

    private void found(int count) throws IOException {
        List<LocalMember> members = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            members.add(folder.newMember(
                    "m" + number,
                    members.isEmpty() ? firstPort : members.get(number - 2).peerPort() + 1));
        }
        for (LocalMember member : members) {
            member.save("new", initialCluster(members));
        }
    }

    private static String initialCluster(List<LocalMember> members) {
        return members.stream()
                .map(member -> member.name() + "=" + member.peerUrl())
                .collect(Collectors.joining(","));
    }

    void add(List<String> names) throws IOException, InterruptedException {
        add(Optional.empty(), names, arguments.isTrue("learner"));
    }

    void join(List<String> words) throws IOException, InterruptedException {
        String contact = words.get(0);
        if (!contact.matches("(http://)?[^/:]+:[0-9]+")) {
            throw new IllegalArgumentException(
                    "join needs the HOST:PORT at which clients reach a member, not " + contact);
        }
        if (calls.knownMembers(contact).isEmpty()) {
            throw new IllegalStateException(
                    "no cluster lists its members at " + contact + "; it must have neither TLS nor users");
        }
        add(Optional.of(contact), words.subList(1, words.size()), arguments.isTrue("learner"));
    }

    private void add(Optional<String> contact, List<String> names, boolean isLearner)
            throws IOException, InterruptedException {
        String name = names.isEmpty() ? folder.unusedName() : names.get(0);
        if (folder.find(name).isPresent()) {
            processes.start(named(List.of(name)));
        } else if (folder.members().size() >= MAX_MEMBERS) {
            throw refusal("has " + MAX_MEMBERS + " members, which is the most");
        } else {
            LocalMember member = folder.newMember(name, firstPort);
            enter(contact.isPresent() ? contact.get() : calls.findContact(""), member, isLearner);
        }
    }

    /** Adds a member to the cluster of the contact, and starts it. */
    private void enter(String contact, LocalMember member, boolean isLearner) throws IOException, InterruptedException {
        // Afterwards, the cluster may lack a majority until the new member runs.
        List<String> cluster = new ArrayList<>(List.of(member.name() + "=" + member.peerUrl()));
        for (Member other : calls.members(contact)) {
            if (other.getPeerURLsList().contains(member.peerUrl())
                    && other.getName().isEmpty()) {
                // An interrupted command has added it already.
                continue;
            }
            if (other.getName().equals(member.name()) || other.getPeerURLsList().contains(member.peerUrl())) {
                throw new IllegalStateException("the member " + other.getName() + " has this name or "
                        + member.peerUrl() + "; choose another name, or --port");
            }
            String name = other.getName().isEmpty() ? Long.toHexString(other.getID()) : other.getName();
            other.getPeerURLsList().forEach(url -> cluster.add(name + "=" + url));
        }
        say("adding " + member.name());
        // Saved first, so that "start" can give the cluster its majority back if this command is interrupted.
        member.save("existing", String.join(",", cluster));
        try {
            calls.add(contact, member, isLearner);
        } catch (IllegalStateException failure) {
            if (!(failure.getCause() instanceof CallOutcomeUnknownException)) {
                DurableDirectories.remove(member.folder());
            }
            throw failure;
        }
        processes.start(List.of(member));
    }

    void promote(String name) throws IOException, InterruptedException {
        String contact = calls.findContact("");
        Member member = ClusterCalls.find(calls.members(contact), name, folder.find(name))
                .orElseThrow(() -> refusal("has no member " + name));
        if (member.getIsLearner()) {
            calls.promote(contact, name, member.getID());
        }
        say(name + " votes");
    }

    /** Removes a member from the cluster, if it belongs to it. */
    private void leave(String name) throws IOException, InterruptedException {
        String contact = calls.findContact(name);
        List<Member> members = calls.members(contact);
        Optional<Member> member = ClusterCalls.find(members, name, folder.find(name));
        if (member.isPresent() && members.size() == 1) {
            throw refusal("has no other member than " + name + "; to end it, use stop");
        } else if (member.isPresent()) {
            calls.remove(contact, name, member.get().getID());
            say(name + " (id " + Long.toHexString(member.get().getID()) + ") is no member any more");
        } else if (folder.find(name).isPresent() || folder.wasRemoved(name)) {
            say(name + " was removed before");
        } else {
            throw refusal("has no member " + name);
        }
    }

    void remove(String name) throws IOException, InterruptedException {
        leave(name);
        Optional<LocalMember> member = folder.find(name);
        if (member.isPresent()) {
            // It ends by itself when it learns of its removal, unless it is frozen.
            ClusterCalls.await(SELF_END_TIMEOUT, () -> !member.get().isAwake());
            if (member.get().isRunning()) {
                processes.kill(List.of(member.get()));
            }
            putAway(member.get());
        }
    }

    private void putAway(LocalMember member) throws IOException {
        say("what " + member.name() + " left is in " + folder.putAway(member));
    }

    private static void requireDead(LocalMember member, String reason) {
        if (member.isRunning()) {
            throw new IllegalStateException(member.name() + " runs; " + reason);
        }
    }

    void replace(String name) throws IOException, InterruptedException {
        if (folder.find(name).isEmpty() && folder.wasRemoved(name)) {
            add(Optional.empty(), List.of(name), false);
            return;
        }
        LocalMember member = folder.member(name);
        requireDead(member, "only a dead member is replaced (pharos cluster kill " + name + ")");
        leave(name);
        putAway(member);
        enter(calls.findContact(""), member, false);
    }

    void restore(List<String> words) throws IOException, InterruptedException {
        Path backup = RawProcessArguments.path(ByteText.ofUnicode(words.get(0)));
        if (!Files.isRegularFile(backup)) {
            throw new IllegalStateException("there is no backup " + backup);
        }
        int size = folder.members().size();
        int count = words.size() > 1 ? count(words.get(1)) : DEFAULT_MEMBERS;
        if (size == 0) {
            found(count);
        } else if (words.size() > 1 && count != size) {
            throw refusal("has " + size + " members; for another number, choose another folder with --dir");
        }
        List<LocalMember> members = folder.members();
        members.forEach(member -> requireDead(member, "stop all members first"));
        // The new token keeps members with the old data from joining these.
        String token = "pharos-restored-" + System.currentTimeMillis();
        for (LocalMember member : members) {
            say("restoring " + member.name());
            restore(backup, member, initialCluster(members), token);
        }
        folder.saveToken(token);
        for (LocalMember member : members) {
            if (Files.exists(member.data())) {
                putAway(member);
            }
            member.save("new", initialCluster(members));
            Files.move(restored(member), member.data());
        }
        processes.start(members);
        if (folder.isSecure()) {
            calls.enableAuth(members.get(0).clientUrl());
            // Fails if root has another password in the backup.
            calls.members(members.get(0).clientUrl());
        }
    }

    private Path restored(LocalMember member) {
        return folder.root().resolve(".restored." + member.name());
    }

    private void restore(Path backup, LocalMember member, String cluster, String token) throws IOException {
        DurableDirectories.remove(restored(member));
        RestoreOptions options = new RestoreOptions(
                restored(member),
                Optional.empty(),
                member.name(),
                cluster,
                token,
                member.peerUrl(),
                RestoreOptions.HashCheck.REQUIRED,
                new RestoreOptions.Numbers(0, 0));
        try (PrintStream log = new PrintStream(
                Files.newOutputStream(member.log(), StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                true,
                StandardCharsets.ISO_8859_1)) {
            SnapshotRestore.run(
                    backup,
                    options,
                    new ToolContext(
                            log, log, new ToolLog(log, Clock.system(ZoneId.systemDefault())), command.progress()));
        } catch (ExitException failure) {
            throw new IllegalStateException(
                    "cannot restore " + backup + ", which must come from 'etcdctl snapshot save': " + failure.text(),
                    failure);
        }
    }

    void alone(String name) throws IOException, InterruptedException {
        LocalMember survivor = folder.member(name);
        List<LocalMember> others = folder.members().stream()
                .filter(member -> !member.equals(survivor))
                .toList();
        others.forEach(other -> requireDead(
                other, "that the majority is lost for ever must be true (pharos cluster kill " + other.name() + ")"));
        ClusterCalls.Condition isAlone = () ->
                survivor.isAwake() && calls.knownMembers(survivor.clientUrl()).size() == 1;
        if (!isAlone.holds()) {
            if (!Files.isDirectory(survivor.data())) {
                throw new IllegalStateException(name + " has no data to go on with");
            }
            processes.stop(List.of(survivor));
            processes.start(List.of(survivor), "--force-new-cluster");
            if (!ClusterCalls.await(arguments.duration("wait"), isAlone)) {
                throw new IllegalStateException(name + " is not alone; its log is " + survivor.log());
            }
        }
        say(name + " is alone");
        for (LocalMember other : others) {
            putAway(other);
        }
    }

    void status() throws IOException, InterruptedException {
        ClusterStatus status = ClusterStatus.of(folder.members(), calls);
        command.out().line(ByteText.ofUnicode(CommonFlags.isJsonOutput(arguments) ? status.json() : status.table()));
    }

    void endpoints() throws IOException {
        String endpoints = folder.endpoints();
        command.out()
                .line(
                        CommonFlags.isJsonOutput(arguments)
                                ? "[\"" + endpoints.replace(",", "\",\"") + "\"]"
                                : endpoints);
    }

    @Override
    public void close() {
        calls.close();
    }
}
