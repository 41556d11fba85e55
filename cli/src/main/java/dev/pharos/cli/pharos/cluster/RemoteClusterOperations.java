package dev.pharos.cli.pharos.cluster;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the commands of {@code pharos cluster} do for a cluster on other machines. They change the membership through
 * the endpoints, and write the files that the operator then copies. An interrupted command can be repeated.
 */
final class RemoteClusterOperations implements AutoCloseable {
    private final RunningCommand command;
    private final Optional<ProductionClusterDirectory> directory;
    private final ConnectionFlags flags;
    private final ClusterCalls calls;
    private String contact;

    /** @param directory empty for a cluster that {@code pharos init} has not created */
    RemoteClusterOperations(
            RunningCommand command, Optional<ProductionClusterDirectory> directory, ConnectionFlags flags) {
        this.command = command;
        this.directory = directory;
        this.flags = flags;
        this.contact = flags.members().stream().map(ConnectionFlags.Member::url).collect(Collectors.joining(","));
        this.calls = new ClusterCalls(
                () -> flags,
                command.arguments().duration("wait"),
                flags.duration("command-timeout").orElseThrow());
    }

    private void report(String line) {
        ClusterOperations.report(command, line);
    }

    private ProductionClusterDirectory requireDirectory() throws IOException {
        ProductionClusterDirectory present = directory.orElseThrow(() -> ExitException.badArguments(
                "this command issues certificates, so --dir must be the directory that pharos init has created"));
        present.requireComplete();
        return present;
    }

    private List<MemberAddress> addresses() throws IOException {
        return directory.isPresent() ? directory.get().members() : List.of();
    }

    /**
     * Returns the members as the leader has confirmed them, completed with what the directory knows. The directory in
     * turn learns which members must not found the cluster again.
     */
    private List<Member> members() throws IOException, InterruptedException {
        List<Member> members = new ArrayList<>();
        for (Member listed : listMembers()) {
            Member.Builder member = listed.toBuilder();
            Optional<MemberAddress> known = addressOf(listed);
            if (known.isPresent() && hasStarted(listed)) {
                // A member that is being moved still advertises its old address, and must not count as serving there.
                member.clearClientURLs().addClientURLs(known.get().clientUrl());
                directory.orElseThrow().forbidFounding(known.get().name());
            } else if (known.isPresent() && listed.getName().isEmpty()) {
                member.setName(known.get().name());
            }
            members.add(member.build());
        }
        members.sort(Comparator.comparing(Member::getName));
        return members;
    }

    private List<Member> listMembers() throws InterruptedException {
        try {
            return Futures.getResponse(calls.listMembers(contact)).getMembersList();
        } catch (CallFailedException failure) {
            if (!failure.isTransient()) {
                throw failure;
            }
            throw new IllegalStateException(
                    "the cluster is unavailable: " + failure.getMessage()
                            + "\nA majority of the members must be running, and all of them for"
                            + " the first start. Check their logs.",
                    failure);
        }
    }

    private Optional<MemberAddress> addressOf(Member member) throws IOException {
        return addresses().stream()
                .filter(known -> member.getPeerURLsList().contains(known.peerUrl()))
                .findFirst();
    }

    private static boolean hasStarted(Member member) {
        return member.getClientURLsCount() > 0;
    }

    private static Optional<Member> find(List<Member> members, String nameOrId) {
        return members.stream()
                .filter(member -> ClusterCalls.nameOf(member).equals(nameOrId)
                        || Long.toHexString(member.getID()).equals(nameOrId))
                .findFirst();
    }

    private static Optional<Member> findAt(List<Member> members, MemberAddress address) {
        return members.stream()
                .filter(member -> member.getPeerURLsList().contains(address.peerUrl()))
                .findFirst();
    }

    private static IllegalStateException unknown(List<Member> members, String name) {
        return new IllegalStateException("the cluster has no member " + name + "; its members are " + namesOf(members));
    }

    private static String namesOf(List<Member> members) {
        return members.stream().map(ClusterCalls::nameOf).collect(Collectors.joining(", "));
    }

    private static List<Member> without(List<Member> members, Optional<Member> one) {
        return members.stream()
                .filter(member -> !Optional.of(member).equals(one))
                .toList();
    }

    private static List<Member> voters(List<Member> members) {
        return members.stream().filter(member -> !member.getIsLearner()).toList();
    }

    /** With an explicit {@code --wait}, first waits until all members serve. */
    void status() throws IOException, InterruptedException {
        if (!command.arguments().isSet("wait")) {
            showMembers();
        } else if (!ClusterCalls.await(command.arguments().duration("wait"), this::showIfAllServe)) {
            showMembers();
            throw new IllegalStateException("some members are still not serving; check their logs");
        }
    }

    private boolean showIfAllServe() throws IOException, InterruptedException {
        try {
            List<Member> members = members();
            ClusterStatus status = ClusterStatus.ofRemote(members, calls);
            boolean areAllServing = members.stream().allMatch(status::isServing);
            if (areAllServing) {
                status.print(command);
            }
            return areAllServing;
        } catch (IllegalStateException unavailable) {
            return false;
        }
    }

    void showMembers() throws IOException, InterruptedException {
        ClusterStatus.ofRemote(members(), calls).print(command);
    }

    void endpoints() throws IOException, InterruptedException {
        ClusterOperations.printEndpoints(command, String.join(",", clientUrls(voters(members()))));
    }

    private List<String> clientUrls(List<Member> members) throws IOException {
        List<String> urls = new ArrayList<>();
        for (Member member : members) {
            urls.addAll(
                    addressOf(member).map(known -> List.of(known.clientUrl())).orElse(member.getClientURLsList()));
        }
        return urls;
    }

    void add(List<String> words) throws IOException, InterruptedException {
        if (words.isEmpty() || command.arguments().isTrue("learner")) {
            throw ExitException.badArguments(
                    "for a cluster on several machines, use: pharos cluster add " + MemberAddress.SYNTAX);
        }
        MemberAddress address = MemberAddress.parse(words.get(0));
        List<Member> members = members();
        Optional<Member> known = findAt(members, address)
                .filter(member -> member.getName().isEmpty() || member.getName().equals(address.name()));
        if (known.filter(RemoteClusterOperations::hasStarted).isPresent()) {
            report(address + " is already a member");
            return;
        }
        List<Member> others = without(members, known);
        requireRoomFor(address, others, ClusterStatus.ofRemote(members, calls));
        join(address, others);
    }

    /** Checks everything that could keep a new member from joining the others. */
    private void requireRoomFor(MemberAddress address, List<Member> others, ClusterStatus status) throws IOException {
        requireUnused(address, others);
        for (Member other : others) {
            if (other.getIsLearner()) {
                throw new IllegalStateException("nothing was changed, because " + ClusterCalls.nameOf(other)
                        + " is still joining; start it and wait until it votes, or remove it");
            }
        }
        if (others.size() >= ClusterOperations.MAX_MEMBERS) {
            throw new IllegalStateException("the cluster already has " + others.size() + " members; remove one first");
        }
        requireQuorum(others, others.size() == 1 ? 1 : others.size() + 1, status);
    }

    private void requireUnused(MemberAddress address, List<Member> others) throws IOException {
        requireCurrentDirectory(others);
        if (find(others, address.name()).isPresent()) {
            throw new IllegalStateException(
                    address.name() + " already has another address; to change it, run: pharos cluster move " + address);
        }
        requireDirectory().members().stream()
                .filter(known -> !known.name().equals(address.name()))
                .forEach(address::requireCompatible);
        ClusterCalls.requireUnused(others, address.name(), address.peerUrl());
    }

    /** An old copy of the directory would write revocation lists that let removed members in again. */
    private void requireCurrentDirectory(List<Member> members) throws IOException {
        for (Member member : members) {
            if (hasStarted(member)
                    && addressOf(member).isEmpty()
                    && requireDirectory().find(member.getName()).isEmpty()) {
                throw new IllegalStateException(
                        requireDirectory().root() + " is outdated, because it has no directory for " + member.getName()
                                + "; use the copy with which that member was added");
            }
        }
    }

    /** Requires that those of these voters that serve are a majority of a cluster of the given size. */
    private static void requireQuorum(List<Member> voters, int size, ClusterStatus status) {
        List<Member> down =
                voters.stream().filter(member -> !status.isServing(member)).toList();
        if (2 * (voters.size() - down.size()) <= size) {
            throw new IllegalStateException("nothing was changed, because the cluster could lose its quorum"
                    + (down.isEmpty()
                            ? "; add a member first"
                            : " while " + namesOf(down) + " does not serve; start, replace or remove it first"));
        }
    }

    private void join(MemberAddress address, List<Member> others) throws IOException, InterruptedException {
        // A member that has not applied a removal yet claims that the URL has been added already.
        do {
            calls.addLearner(contact, address.name(), address.peerUrl());
        } while (findAt(calls.members(contact), address).isEmpty());
        requireDirectory().forbidFounding(address.name());
        save(address, others);
        report("Added " + address + ". Copy " + pathOf(address)
                + " to its machine, and start it there without old data."
                + " It begins to vote when it has caught up.");
        report("To wait for it, run: pharos cluster status --wait 10m");
    }

    private void save(MemberAddress address, List<Member> others) throws IOException {
        ProductionClusterDirectory files = requireDirectory();
        files.saveMember(address);
        List<String> urls = clientUrls(others);
        urls.add(address.clientUrl());
        files.saveEndpoints(urls);
    }

    private Path pathOf(MemberAddress address) {
        return directory.orElseThrow().root().resolve(address.name());
    }

    void promote(String name) throws IOException, InterruptedException {
        List<Member> members = members();
        Member member = find(members, name).orElseThrow(() -> unknown(members, name));
        if (member.getIsLearner()) {
            calls.promote(contact, name, member.getID());
        }
        report(name + " is a voting member");
    }

    void remove(String nameOrId) throws IOException, InterruptedException {
        List<Member> members = members();
        Optional<Member> member = find(members, nameOrId);
        String name = member.map(ClusterCalls::nameOf).orElse(nameOrId);
        boolean hasFiles = addresses().stream()
                .anyMatch(known -> known.name().equals(name)
                        && findAt(without(members, member), known).isEmpty());
        if (hasFiles) {
            requireCurrentDirectory(without(members, member));
        }
        if (member.isPresent()) {
            leave(member.get(), members);
        } else if (!hasFiles
                && directory.filter(files -> files.wasRemoved(name)).isPresent()) {
            report(name + " was already removed");
            return;
        } else if (!hasFiles) {
            throw unknown(members, name);
        }
        if (hasFiles) {
            requireDirectory().saveEndpoints(clientUrls(without(members, member)));
            revoke(name);
            requireDirectory().retire(name);
        } else {
            command.printDiagnostic("no certificate was revoked, which needs the --dir that pharos init has created");
        }
    }

    private void leave(Member member, List<Member> members) throws IOException, InterruptedException {
        List<Member> remaining = voters(without(members, Optional.of(member)));
        Confirmation.require(
                command,
                "Remove " + ClusterCalls.nameOf(member) + " at " + member.getPeerURLsList()
                        + " permanently? Its data cannot be used again.");
        // The operator may have taken a long time to answer.
        ClusterStatus status = ClusterStatus.ofRemote(remaining, calls);
        requireQuorum(remaining, remaining.size(), status);
        handOver(member, remaining, status);
        calls.remove(contact, ClusterCalls.nameOf(member), member.getID());
        report(ClusterCalls.nameOf(member) + " (id " + Long.toHexString(member.getID())
                + ") was removed from the cluster");
        if (remaining.size() < 3) {
            command.printDiagnostic("warning: until three members vote, the cluster stops if one of them fails");
        }
    }

    /** Moves the leadership and the calls of this command away from a member. */
    private void handOver(Member member, List<Member> others, ClusterStatus status)
            throws IOException, InterruptedException {
        List<Member> serving = others.stream().filter(status::isServing).toList();
        contact = String.join(",", clientUrls(serving));
        if (status.isLeader(member)) {
            calls.tryMoveLeader(member.getClientURLs(0), serving.get(0).getID());
        }
    }

    private void revoke(String name) throws IOException {
        ProductionClusterDirectory files = requireDirectory();
        files.revoke(name);
        report("The old peer certificates of " + name + " are revoked once you have copied " + files.root()
                + "/NAME/tls to each of the other members.");
    }

    void replace(String word) throws IOException, InterruptedException {
        String name = word.split("=", 2)[0];
        List<Member> members = members();

        MemberAddress before = requireDirectory().find(name).orElseThrow(() -> unknown(members, name));
        MemberAddress address = word.contains("=") ? MemberAddress.parse(word) : before;
        Optional<Member> old = find(members, name)
                .or(() -> findAt(members, address)
                        .filter(member -> member.getName().isEmpty()));
        boolean isRepeated = old.filter(Member::getIsLearner).isPresent() && old.equals(findAt(members, address));
        if (isRepeated && hasStarted(old.orElseThrow())) {
            throw new IllegalStateException(name + " is already joining; to start over, remove it and add it again");
        }
        ClusterStatus status = ClusterStatus.ofRemote(members, calls);
        if (old.filter(status::isServing).isPresent()) {
            throw new IllegalStateException(name
                    + " is running, and only a dead member can be replaced; add its successor"
                    + " under another name, and then remove "
                    + name);
        }
        List<Member> others = without(members, old);
        requireRoomFor(address, others, status);

        if (old.isPresent() && !isRepeated) {
            leave(old.get(), members);
        }
        if (!address.equals(before)) {
            revoke(name);
        }
        join(address, others);
    }

    void move(String word) throws IOException, InterruptedException {
        MemberAddress address = MemberAddress.parse(word);
        if (command.arguments().isTrue("offline")) {
            moveFiles(address);
            return;
        }
        List<Member> members = members();
        Member member = find(members, address.name()).orElseThrow(() -> unknown(members, address.name()));
        List<Member> others = without(members, Optional.of(member));
        requireUnused(address, others);
        ClusterStatus status = ClusterStatus.ofRemote(members, calls);
        requireQuorum(voters(others), voters(members).size(), status);
        handOver(member, voters(others), status);
        calls.changePeerUrl(contact, member, address.peerUrl());
        save(address, others);
        report("The cluster now expects " + address
                + ". Stop the member, move its directory with the data to that machine, copy " + pathOf(address)
                + " over it, and start the member.");
    }

    /** Prepares a restore on other machines, when no cluster is left to tell. */
    private void moveFiles(MemberAddress address) throws IOException {
        requireFiles(address.name());
        requireUnused(address, List.of());
        save(
                address,
                addresses().stream()
                        .filter(other -> !other.name().equals(address.name()))
                        .map(other -> Member.newBuilder()
                                .setName(other.name())
                                .addPeerURLs(other.peerUrl())
                                .build())
                        .toList());
        report("Wrote " + pathOf(address) + " for " + address
                + ". No cluster was changed, so clients do not learn this address. Give them"
                + " the endpoints from admin.credentials.");
    }

    private MemberAddress requireFiles(String name) throws IOException {
        return requireDirectory()
                .find(name)
                .orElseThrow(() -> new IllegalStateException("there is no directory for a member " + name));
    }

    /** Also works without the cluster, whose certificates may have expired. */
    void renew(List<String> names) throws IOException, InterruptedException {
        try {
            requireCurrentDirectory(
                    Futures.getResponse(calls.listMembers(contact)).getMembersList());
        } catch (CallFailedException unavailable) {
            command.printDiagnostic(
                    "warning: the cluster is unavailable; make sure that this directory is the current one");
        }
        ProductionClusterDirectory files = requireDirectory();
        List<MemberAddress> chosen = new ArrayList<>(names.isEmpty() ? files.members() : List.of());
        for (String name : names) {
            chosen.add(requireFiles(name));
        }
        JsonObject expiries = new JsonObject();
        for (MemberAddress member : chosen) {
            Instant expiry = files.issueCertificates(member);
            expiries.addProperty(member.name(), expiry.toString());
            report("Copy " + pathOf(member).resolve("tls") + " to " + member.host()
                    + ". The certificates are valid until " + expiry + ".");
        }
        report("The members load the copied files without a restart.");
        if (CommonFlags.isJsonOutput(command.arguments())) {
            command.out().line(expiries.toString());
        }
    }

    void compareSurvivors(List<String> names) {
        if (!names.isEmpty() || command.arguments().isSet("from") || CommonFlags.isJsonOutput(command.arguments())) {
            throw ExitException.badArguments(
                    "for a cluster on several machines, first run this command without names, --from and -o json");
        }
        SurvivorComparison comparison = new SurvivorComparison(flags);
        report(comparison.table());
        report(comparison.plan());
    }

    @Override
    public void close() {
        calls.close();
    }
}
