package dev.pharos.cli.pharos.cluster;

import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.backup.BackupCommands;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.kvstore.offline.StoppedMember;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.backup.NewCluster;
import dev.pharos.recovery.backup.QuorumRecovery;
import dev.pharos.recovery.backup.StoreImage;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.proto.etcdserverpb.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What the commands of {@code pharos cluster} do. One command uses an instance. */
final class ClusterOperations implements AutoCloseable {
    private static final Duration ELECTION_TIME = Duration.ofSeconds(5);

    private static final int MAX_MEMBERS = 7;
    private static final int DEFAULT_MEMBERS = 3;
    private static final Duration SELF_END_TIMEOUT = Duration.ofSeconds(10);

    private final RunningCommand command;
    private final ParsedArguments arguments;
    private final ClusterDirectory folder;
    private final int firstPort;
    private final ClusterCalls calls;
    private final MemberProcesses processes;

    ClusterOperations(RunningCommand command, ClusterDirectory folder, int firstPort) {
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
            createMembers(count);
        } else if (asksForSecurity && !folder.isSecure()) {
            throw rejection("was created without --secure; choose another folder with --dir");
        } else if (hasCount && count != size) {
            throw rejection("has " + size + " members; use add or remove");
        } else if (!flags.isEmpty()) {
            throw rejection(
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
                    + TerminalText.shellWord(folder.variables().toString()));
        }
    }

    private IllegalStateException rejection(String reason) {
        return new IllegalStateException("the cluster in " + folder.root() + " " + reason);
    }

    private static int count(String word) {
        if (!word.matches("[1-" + MAX_MEMBERS + "]")) {
            throw ExitException.badArguments(
                    ByteText.ofUnicode("a cluster has 1 to " + MAX_MEMBERS + " members, not " + word));
        }
        return Integer.parseInt(word);
    }

    private void createMembers(int count) throws IOException {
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
            throw ExitException.badArguments(
                    ByteText.ofUnicode("join needs the HOST:PORT at which clients reach a member, not " + contact));
        }
        if (calls.knownMembers(contact).isEmpty()) {
            throw new IllegalStateException(
                    "no cluster lists its members at " + contact + "; it must have neither TLS nor users");
        }
        calls.clusterVersion(contact).flatMap(EtcdVersions::findJoinObstacle).ifPresent(obstacle -> {
            throw new IllegalStateException("nothing was changed: " + obstacle);
        });
        add(Optional.of(contact), words.subList(1, words.size()), arguments.isTrue("learner"));
    }

    private void add(Optional<String> contact, List<String> names, boolean isLearner)
            throws IOException, InterruptedException {
        String name = names.isEmpty() ? folder.unusedName() : names.get(0);
        Optional<LocalMember> known = folder.find(name);
        if (known.isPresent()
                && !known.get().isRunning()
                && !Files.exists(known.get().data())) {
            joinAsLearner(contact.isPresent() ? contact.get() : calls.findContact(name), known.get(), isLearner);
        } else if (known.isPresent()) {
            if (contact.isPresent()
                    && calls.members(contact.get()).stream()
                            .noneMatch(other ->
                                    other.getPeerURLsList().contains(known.get().peerUrl()))) {
                throw rejection("has a member " + name
                        + " that belongs to another cluster; choose another name, or another --dir");
            }
            processes.start(named(List.of(name)));
            if (!isLearner) {
                promote(contact.isPresent() ? contact.get() : calls.findContact(name), name);
            }
        } else if (folder.members().size() >= MAX_MEMBERS) {
            throw rejection("has " + MAX_MEMBERS + " members, which is the most");
        } else {
            LocalMember member = folder.newMember(name, firstPort);
            joinAsLearner(contact.isPresent() ? contact.get() : calls.findContact(""), member, isLearner);
        }
    }

    /**
     * Adds a member to the cluster of the contact, and starts it. It is a learner until it has caught up, and is
     * removed again if it doesn't get there, so it never costs the cluster its majority.
     */
    private void joinAsLearner(String contact, LocalMember member, boolean isLearner)
            throws IOException, InterruptedException {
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
        // Saved first, so that this command can go on if it is interrupted.
        member.save("existing", String.join(",", cluster));
        try {
            calls.addLearner(contact, member);
        } catch (IllegalStateException failure) {
            if (!(failure.getCause() instanceof CallOutcomeUnknownException)) {
                DurableDirectories.remove(member.folder());
            }
            throw failure;
        }
        try {
            processes.start(List.of(member));
            if (!isLearner) {
                promote(contact, member.name());
            }
        } catch (IllegalStateException failure) {
            say(member.name() + " could not join, so it is removed again: " + failure.getMessage());
            leave(contact, member.name());
            processes.kill(List.of(member));
            putAway(member);
            throw new IllegalStateException(member.name() + " could not join, and is no member", failure);
        }
    }

    void promote(String name) throws IOException, InterruptedException {
        promote(calls.findContact(""), name);
    }

    private void promote(String contact, String name) throws IOException, InterruptedException {
        Member member = ClusterCalls.find(calls.members(contact), name, folder.find(name))
                .orElseThrow(() -> rejection("has no member " + name));
        if (member.getIsLearner()) {
            calls.promote(contact, name, member.getID());
        }
        say(name + " votes");
    }

    /** Removes a member from the cluster, if it belongs to it. */
    private void leave(String contact, String name) throws IOException, InterruptedException {
        List<Member> members = calls.members(contact);
        Optional<Member> member = ClusterCalls.find(members, name, folder.find(name));
        if (member.isPresent() && members.size() == 1) {
            throw rejection("has no other member than " + name + "; to end it, use stop");
        } else if (member.isPresent()) {
            calls.remove(contact, name, member.get().getID());
            say(name + " (id " + Long.toHexString(member.get().getID()) + ") is no member any more");
        } else if (folder.find(name).isPresent() || folder.wasRemoved(name)) {
            say(name + " was removed before");
        } else {
            throw rejection("has no member " + name);
        }
    }

    void remove(String name) throws IOException, InterruptedException {
        leave(calls.findContact(name), name);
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
        String contact = calls.findContact(name);
        for (Member other : calls.members(contact)) {
            if (other.getIsLearner()
                    && !other.getPeerURLsList().contains(member.peerUrl())
                    && folder.flags().stream().noneMatch(flag -> flag.contains("max-learners"))) {
                throw rejection("has room for one learner, which the new member needs; promote or remove "
                        + other.getName() + " first");
            }
        }
        leave(contact, name);
        putAway(member);
        joinAsLearner(calls.findContact(""), member, false);
    }

    void restore(List<String> words) throws IOException, InterruptedException {
        int size = folder.members().size();
        int count = words.size() > 1 ? count(words.get(1)) : DEFAULT_MEMBERS;
        if (size > 0 && words.size() > 1 && count != size) {
            throw rejection("has " + size + " members; for another number, choose another folder with --dir");
        }
        folder.members().forEach(member -> requireDead(member, "stop all members first (pharos cluster stop)"));
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment())) {
            StoreImage image = BackupCommands.read(
                    command, ByteText.ofUnicode(words.get(0)), BackupCommands.moment(command), work);
            NewCluster cluster = NewCluster.of(image, BackupCommands.leaseWait(command), work, command.progress());
            say("Restored " + cluster.keys() + " keys, as they were at " + image + ".");
            if (size == 0) {
                createMembers(count);
            }
            replaceCluster(cluster);
        }
    }

    void recover(List<String> names) throws IOException, InterruptedException {
        List<LocalMember> running =
                folder.members().stream().filter(LocalMember::isRunning).toList();
        if (calls.hasQuorum()) {
            throw rejection("has a leader, and so its majority; for a dead member, use replace");
        }
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment())) {
            QuorumRecovery recovery = newRecovery(command, work, this::say);
            // The files of a member without a leader don't change, so they can be read while it runs.
            StoppedMember survivor = recovery.compare(dataDirs(names));
            if (arguments.isTrue(Confirmation.DRY_RUN.name())) {
                return;
            }
            Confirmation.require(command, "This stops all members and rebuilds them from that data. Continue?");
            processes.stop(running);
            replaceCluster(recovery.rebuild(survivor));
        }
    }

    private Map<String, DataDir> dataDirs(List<String> names) throws IOException {
        Map<String, DataDir> dirs = new LinkedHashMap<>();
        named(names).forEach(member -> dirs.put(member.name(), DataDir.at(member.data(), Optional.empty())));
        return dirs;
    }

    /** Gives all members, which are stopped, the data of a new cluster, and starts them. */
    private void replaceCluster(NewCluster cluster) throws IOException, InterruptedException {
        List<LocalMember> members = folder.members();
        DurableDirectories.remove(folder.draft());
        for (LocalMember member : members) {
            LocalMember next = new LocalMember(
                    folder.draft().resolve(member.name()), member.isSecure(), member.clientPort(), member.peerPort());
            cluster.writeMember(
                    next.data(), Optional.empty(), next.name(), initialCluster(members), command.progress());
            next.save("new", initialCluster(members));
        }
        folder.commitDraft(cluster.token());
        folder.completeSuccession().forEach(this::say);
        say(cluster.consequences().stripTrailing());
        processes.waitingLonger(cluster.leaseWait()).start(members);
        if (folder.isSecure()) {
            calls.enableAuth(members.get(0).clientUrl());
            // Fails if root has another password in the backup.
            calls.members(members.get(0).clientUrl());
        }
    }

    static QuorumRecovery newRecovery(RunningCommand command, WorkDirectory work, Consumer<String> out) {
        QuorumRecovery.Options options = new QuorumRecovery.Options(
                command.arguments().optionalString("from").map(place -> BackupCommands.source(command, place)),
                BackupCommands.leaseWait(command));
        return new QuorumRecovery(options, work, command.progress(), out, command::printDiagnostic);
    }

    /** Shows the members, and fails if the cluster has no leader. An election that is in progress may finish first. */
    void status() throws IOException, InterruptedException {
        List<LocalMember> members = folder.members();
        long running = members.stream().filter(LocalMember::isAwake).count();
        boolean hasQuorum = 2 * running > members.size();
        long deadline = System.nanoTime() + ELECTION_TIME.toNanos();
        ClusterStatus status = ClusterStatus.of(members, calls);
        while (hasQuorum && !status.knowsLeader() && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(ClusterCalls.POLL_MILLIS);
            status = ClusterStatus.of(members, calls);
        }
        print(status);
        if (!status.knowsLeader()) {
            throw rejection("cannot serve: " + running + " of its " + members.size() + " members are running"
                    + (hasQuorum
                            ? ", but none of them knows a leader. Read their logs."
                            : ". Use pharos cluster start.")
                    + " If most members of the cluster are lost permanently, see docs/operate/recovery.md");
        }
    }

    /** Shows the members after a change, which has succeeded even if it has stopped the cluster. */
    void showMembers() throws IOException, InterruptedException {
        print(ClusterStatus.of(folder.members(), calls));
    }

    private void print(ClusterStatus status) {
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
