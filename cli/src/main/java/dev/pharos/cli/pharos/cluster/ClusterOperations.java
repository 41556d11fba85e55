package dev.pharos.cli.pharos.cluster;

import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.backup.BackupCommands;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.kvstore.offline.StoppedMember;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.backup.NewCluster;
import dev.pharos.recovery.backup.QuorumRecovery;
import dev.pharos.recovery.backup.RestorePlan;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.internal.platform.Shell;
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
    static final int MAX_MEMBERS = 7;

    private static final int DEFAULT_MEMBERS = 3;
    private static final Duration SELF_EXIT_TIMEOUT = Duration.ofSeconds(10);

    private final RunningCommand command;
    private final ParsedArguments arguments;
    private final ClusterDirectory directory;
    private final int firstPort;
    private final ClusterCalls calls;
    private final MemberProcesses processes;

    ClusterOperations(RunningCommand command, ClusterDirectory directory, int firstPort) {
        this.command = command;
        this.arguments = command.arguments();
        this.directory = directory;
        this.firstPort = firstPort;
        Duration wait = arguments.duration("wait");
        this.calls = new ClusterCalls(
                () -> ConnectionFlags.of(directory.clientFlags(), Map.of()),
                wait,
                Duration.ofSeconds(5L * command.processContext().slowdown()));
        this.processes =
                new MemberProcesses(directory, calls, command.processContext().environment(), wait, this::report);
    }

    /** Prints progress. With JSON output, standard output has only the status at the end. */
    static void report(RunningCommand command, String line) {
        (CommonFlags.isJsonOutput(command.arguments()) ? command.err() : command.out())
                .line(ByteText.ofUnicode(line))
                .flush();
    }

    private void report(String line) {
        report(command, line);
    }

    MemberProcesses processes() {
        return processes;
    }

    /** Returns the members with these names, or all if there are no names. */
    List<LocalMember> named(List<String> names) throws IOException {
        List<LocalMember> members = new ArrayList<>();
        for (String name : new LinkedHashSet<>(names)) {
            members.add(directory.member(name));
        }
        return names.isEmpty() ? directory.members() : members;
    }

    void start(List<String> words) throws IOException, InterruptedException {
        int own = words.size() - Math.max(0, arguments.countAfterDashes());
        boolean hasCount = own == 1 && words.get(0).matches("[0-9]+");
        List<String> names = hasCount ? List.of() : words.subList(0, own);
        List<String> flags = words.subList(own, words.size());
        int count = hasCount ? count(words.get(0)) : DEFAULT_MEMBERS;
        boolean asksForSecurity = arguments.isTrue("secure");
        int size = directory.members().size();
        if (size == 0 && names.isEmpty()) {
            if (asksForSecurity && !directory.isSecure()) {
                directory.createSecrets();
            }
            directory.saveFlags(flags);
            createMembers(count);
        } else if (asksForSecurity && !directory.isSecure()) {
            throw rejection("was created without --secure; choose another directory with --dir");
        } else if (hasCount && count != size) {
            throw rejection("has " + size + " members; change the number with pharos cluster add or remove");
        } else if (!flags.isEmpty()) {
            throw rejection("already exists; to change its flags, edit "
                    + directory.root().resolve("flags") + " (one per line)");
        }
        List<LocalMember> members = named(names);
        processes.start(members);
        if (directory.isSecure() && (asksForSecurity || !directory.hasVariables())) {
            calls.enableAuth(members.get(0).clientUrl(), directory.rootPassword());
            report("TLS and authentication are enabled. The password of the user root is in "
                    + directory.rootPassword());
        }
        directory.saveVariables();
        if (names.isEmpty()) {
            report("The web console is at " + members.get(0).clientUrl() + "/ui/");
            report("To point etcdctl and the other clients at this cluster, run: "
                    + Shell.ofThisSystem().stream()
                            .map(shell -> shell.source(directory.variables(shell)))
                            .collect(Collectors.joining(System.lineSeparator() + "In PowerShell, run: ")));
        }
    }

    private String findContact(String avoided) throws IOException, InterruptedException {
        return calls.findContact(directory.members(), avoided);
    }

    private IllegalStateException rejection(String reason) {
        return new IllegalStateException("the cluster in " + directory.root() + " " + reason);
    }

    private static int count(String word) {
        if (!word.matches("[1-" + MAX_MEMBERS + "]")) {
            throw ExitException.badArguments(
                    ByteText.ofUnicode("a cluster must have 1 to " + MAX_MEMBERS + " members, not " + word));
        }
        return Integer.parseInt(word);
    }

    private void createMembers(int count) throws IOException {
        List<LocalMember> members = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            members.add(directory.newMember(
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
                    ByteText.ofUnicode("join requires the client address of a member as HOST:PORT, not " + contact));
        }
        if (calls.knownMembers(contact).isEmpty()) {
            throw new IllegalStateException(
                    "cannot list the members at " + contact + "; join requires a running cluster without TLS or users");
        }
        calls.clusterVersion(contact).flatMap(EtcdVersions::findIncompatibility).ifPresent(obstacle -> {
            throw new IllegalStateException("nothing was changed: " + obstacle);
        });
        add(Optional.of(contact), words.subList(1, words.size()), arguments.isTrue("learner"));
    }

    private void add(Optional<String> contact, List<String> names, boolean isLearner)
            throws IOException, InterruptedException {
        String name = names.isEmpty() ? directory.unusedName() : names.get(0);
        Optional<LocalMember> known = directory.find(name);
        if (known.isPresent()
                && !known.get().isRunning()
                && !Files.exists(known.get().data())) {
            joinAsLearner(contact.isPresent() ? contact.get() : findContact(name), known.get(), isLearner);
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
                promote(contact.isPresent() ? contact.get() : findContact(name), name);
            }
        } else if (directory.members().size() >= MAX_MEMBERS) {
            throw rejection("already has the maximum of " + MAX_MEMBERS + " members");
        } else {
            LocalMember member = directory.newMember(name, firstPort);
            joinAsLearner(contact.isPresent() ? contact.get() : findContact(""), member, isLearner);
        }
    }

    /**
     * Adds a member to the cluster of the contact, and starts it. It is a learner until it has caught up, and is
     * removed again if it fails to catch up, so it never costs the cluster its quorum.
     */
    private void joinAsLearner(String contact, LocalMember member, boolean isLearner)
            throws IOException, InterruptedException {
        List<Member> members = calls.members(contact);
        ClusterCalls.requireUnused(members, member.name(), member.peerUrl());
        List<String> cluster = ClusterCalls.initialCluster(members, member.name(), member.peerUrl());
        report("adding " + member.name());
        // Saved first, so that this command can be resumed if it is interrupted.
        member.save("existing", String.join(",", cluster));
        try {
            calls.addLearner(contact, member.name(), member.peerUrl());
        } catch (IllegalStateException failure) {
            if (!(failure.getCause() instanceof CallOutcomeUnknownException)) {
                DurableDirectories.remove(member.directory());
            }
            throw failure;
        }
        try {
            processes.start(List.of(member));
            if (!isLearner) {
                promote(contact, member.name());
            }
        } catch (IllegalStateException failure) {
            report(member.name() + " could not join and is being removed: " + failure.getMessage());
            leave(contact, member.name());
            processes.kill(List.of(member));
            moveToRemoved(member);
            throw new IllegalStateException(member.name() + " could not join and was removed", failure);
        }
    }

    void promote(String name) throws IOException, InterruptedException {
        promote(findContact(""), name);
    }

    private void promote(String contact, String name) throws IOException, InterruptedException {
        Member member = ClusterCalls.find(
                        calls.members(contact), name, directory.find(name).map(LocalMember::peerUrl))
                .orElseThrow(() -> rejection("has no member " + name));
        if (member.getIsLearner()) {
            calls.promote(contact, name, member.getID());
        }
        report(name + " is a voting member");
    }

    /** Removes a member from the cluster, if it belongs to it. */
    private void leave(String contact, String name) throws IOException, InterruptedException {
        List<Member> members = calls.members(contact);
        Optional<Member> member =
                ClusterCalls.find(members, name, directory.find(name).map(LocalMember::peerUrl));
        if (member.isPresent() && members.size() == 1) {
            throw rejection("cannot remove its only member, " + name + "; to stop it, use pharos cluster stop");
        } else if (member.isPresent()) {
            calls.remove(contact, name, member.get().getID());
            report(name + " (id " + Long.toHexString(member.get().getID()) + ") was removed from the cluster");
        } else if (directory.find(name).isPresent() || directory.wasRemoved(name)) {
            report(name + " was already removed");
        } else {
            throw rejection("has no member " + name);
        }
    }

    /** {@code pharos doctor} and the alerts name a member by its ID. */
    private String nameOf(String nameOrId) throws IOException, InterruptedException {
        if (directory.find(nameOrId).isPresent()) {
            return nameOrId;
        }
        return calls.members(findContact(nameOrId)).stream()
                .filter(member -> !member.getName().isEmpty()
                        && Long.toHexString(member.getID()).equals(nameOrId))
                .map(Member::getName)
                .findFirst()
                .orElse(nameOrId);
    }

    void remove(String nameOrId) throws IOException, InterruptedException {
        String name = nameOf(nameOrId);
        leave(findContact(name), name);
        Optional<LocalMember> member = directory.find(name);
        if (member.isPresent()) {
            // The member exits when it learns of its removal, unless it is frozen.
            ClusterCalls.await(SELF_EXIT_TIMEOUT, () -> !member.get().isActive());
            if (member.get().isRunning()) {
                processes.kill(List.of(member.get()));
            }
            moveToRemoved(member.get());
        }
    }

    private void moveToRemoved(LocalMember member) throws IOException {
        report("moved the old files of " + member.name() + " to " + ClusterDirectory.moveToRemoved(member.directory()));
    }

    private static void requireDead(LocalMember member, String reason) {
        if (member.isRunning()) {
            throw new IllegalStateException(member.name() + " is running; " + reason);
        }
    }

    void replace(String name) throws IOException, InterruptedException {
        if (directory.find(name).isEmpty() && directory.wasRemoved(name)) {
            add(Optional.empty(), List.of(name), false);
            return;
        }
        LocalMember member = directory.member(name);
        requireDead(member, "only a dead member can be replaced (pharos cluster kill " + name + ")");
        String contact = findContact(name);
        for (Member other : calls.members(contact)) {
            if (other.getIsLearner()
                    && !other.getPeerURLsList().contains(member.peerUrl())
                    && directory.flags().stream().noneMatch(flag -> flag.contains("max-learners"))) {
                throw rejection("allows only one learner, and the new member must join as a learner; promote or remove "
                        + other.getName() + " first");
            }
        }
        leave(contact, name);
        moveToRemoved(member);
        joinAsLearner(findContact(""), member, false);
    }

    void restore(List<String> words) throws IOException, InterruptedException {
        int size = directory.members().size();
        int count = words.size() > 1 ? count(words.get(1)) : DEFAULT_MEMBERS;
        if (size > 0 && words.size() > 1 && count != size) {
            throw rejection("has " + size + " members; for a different size, choose another directory with --dir");
        }
        directory.members().forEach(member -> requireDead(member, "stop all members first (pharos cluster stop)"));
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment())) {
            RestorePlan plan = BackupCommands.planRestore(command, ByteText.ofUnicode(words.get(0)), work);
            NewCluster cluster = NewCluster.of(plan, work, command.progress());
            report("Restored " + TerminalText.count(cluster.keys(), "key") + " as of " + plan.image() + ".");
            if (size == 0) {
                createMembers(count);
            }
            replaceCluster(cluster);
        }
    }

    void recover(List<String> names) throws IOException, InterruptedException {
        List<LocalMember> running =
                directory.members().stream().filter(LocalMember::isRunning).toList();
        if (calls.hasQuorum(directory.members())) {
            throw rejection("has a leader and a quorum; to replace a dead member, use pharos cluster replace");
        }
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment())) {
            QuorumRecovery recovery = newRecovery(command, work, this::report);
            // The files of a member without a leader don't change, so they can be read while it runs.
            StoppedMember survivor = recovery.compare(dataDirs(names));
            if (arguments.isTrue(Confirmation.DRY_RUN.name())) {
                return;
            }
            Confirmation.require(
                    command,
                    "This stops all members and rebuilds them from the data selected above."
                            + " All leases and locks will end. Continue?");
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
        List<LocalMember> members = directory.members();
        DurableDirectories.remove(directory.draft());
        for (LocalMember member : members) {
            LocalMember next = new LocalMember(
                    directory.draft().resolve(member.name()),
                    member.isSecure(),
                    member.clientPort(),
                    member.peerPort());
            cluster.writeMember(
                    next.data(), Optional.empty(), next.name(), initialCluster(members), command.progress());
            next.save("new", initialCluster(members));
        }
        directory.commitDraft(cluster.token());
        directory.completeSuccession().forEach(this::report);
        report(cluster.consequences().stripTrailing());
        processes.waitingLonger(cluster.leaseWait()).start(members);
        if (directory.isSecure()) {
            calls.enableAuth(members.get(0).clientUrl(), directory.rootPassword());
            // Fails if root has another password in the backup.
            calls.members(members.get(0).clientUrl());
        }
    }

    static QuorumRecovery newRecovery(RunningCommand command, WorkDirectory work, Consumer<String> out) {
        QuorumRecovery.Options options = new QuorumRecovery.Options(
                command.arguments().optionalString("from").map(location -> BackupCommands.source(command, location)),
                BackupCommands.leaseWait(command));
        return new QuorumRecovery(options, work, command.progress(), out, command::printDiagnostic);
    }

    /** Shows the members, and fails if the cluster has no leader. An election that is in progress may finish first. */
    void status() throws IOException, InterruptedException {
        List<LocalMember> members = directory.members();
        long running = members.stream().filter(LocalMember::isActive).count();
        boolean hasQuorum = 2 * running > members.size();
        long deadline = System.nanoTime() + ClusterStatus.ELECTION_TIME.toNanos();
        ClusterStatus status = ClusterStatus.of(members, calls);
        while (hasQuorum && !status.hasLeader() && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(ClusterCalls.POLL_MILLIS);
            status = ClusterStatus.of(members, calls);
        }
        status.print(command);
        if (!status.hasLeader()) {
            throw rejection("is unavailable: " + running + " of its " + members.size() + " members are running"
                    + (hasQuorum ? ", but there is no leader. Check their logs." : ". Run pharos cluster start.")
                    + " If a majority of the members is permanently lost, run pharos cluster recover");
        }
    }

    /** Shows the members after a change, which has succeeded even if it has stopped the cluster. */
    void showMembers() throws IOException, InterruptedException {
        ClusterStatus.of(directory.members(), calls).print(command);
    }

    void endpoints() throws IOException {
        printEndpoints(command, directory.endpoints());
    }

    static void printEndpoints(RunningCommand command, String endpoints) {
        command.out()
                .line(
                        CommonFlags.isJsonOutput(command.arguments())
                                ? "[\"" + endpoints.replace(",", "\",\"") + "\"]"
                                : endpoints);
    }

    @Override
    public void close() {
        calls.close();
    }
}
