package dev.pharos.cli.pharos.cluster;

import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.NewPassword;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.internal.platform.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The directory of a cluster on this machine: its members, their common flags, and its secrets. Not thread-safe. */
final class ClusterDirectory {
    static final String HOST = "127.0.0.1";

    private static final String REMOVED = "removed";
    private static final String SUCCESSOR = ".successor";
    private static final String MEMBER_NAME = "pharos-member";
    static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3650);

    /** The longest that all browsers accept. */
    static final Duration MEMBER_VALIDITY = Duration.ofDays(825);

    private final Path root;

    ClusterDirectory(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    Path root() {
        return root;
    }

    /** Returns the members, with m2 before m10. */
    List<LocalMember> members() throws IOException {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        List<LocalMember> members = new ArrayList<>();
        try (Stream<Path> directories = Files.list(root)) {
            for (Path directory : directories.filter(LocalMember::isIn).toList()) {
                members.add(LocalMember.read(directory, isSecure()));
            }
        }
        members.sort(
                Comparator.comparingInt((LocalMember member) -> member.name().length())
                        .thenComparing(LocalMember::name));
        return members;
    }

    Optional<LocalMember> find(String name) throws IOException {
        return members().stream().filter(member -> member.name().equals(name)).findFirst();
    }

    LocalMember member(String name) throws IOException {
        return find(name).orElseThrow(() -> new IllegalStateException("there is no member " + name + " in " + root));
    }

    /** Returns a member that isn't saved yet. It gets the first free pair of ports from {@code firstPort} up. */
    LocalMember newMember(String name, int firstPort) throws IOException {
        if (!name.matches("[A-Za-z][A-Za-z0-9._-]{0,62}")
                || Set.of(REMOVED, "security", "flags", "token", "env", "lock").contains(name)) {
            throw ExitException.badArguments(ByteText.ofUnicode("'" + name + "' is not a valid member name"));
        }
        if (Files.exists(root.resolve(name))) {
            throw new IllegalStateException(root.resolve(name) + " already exists; move it, or choose another name");
        }
        Set<Integer> own = new HashSet<>();
        members().forEach(member -> own.addAll(member.ports()));
        for (int port = firstPort; port < Math.min(firstPort + 500, 65_535); port += 2) {
            LocalMember member = new LocalMember(root.resolve(name), isSecure(), port, port + 1);
            if (member.ports().stream().allMatch(each -> !own.contains(each) && LocalMember.isFree(each))) {
                return member;
            }
        }
        throw new IllegalStateException("no free pair of ports from " + firstPort + " upward; change --port");
    }

    /** Returns the first of m1, m2 and so on that no member has or had. */
    String unusedName() {
        int number = 1;
        while (LocalMember.isIn(root.resolve("m" + number)) || wasRemoved("m" + number)) {
            number++;
        }
        return "m" + number;
    }

    boolean wasRemoved(String name) {
        return Files.exists(root.resolve(REMOVED).resolve(name + ".1"));
    }

    /** Moves the files of a former member away, so that it can't be started again, and returns where they are. */
    static Path moveToRemoved(Path member) throws IOException {
        Path removed = Files.createDirectories(member.resolveSibling(REMOVED));
        int number = 1;
        while (Files.exists(removed.resolve(member.getFileName() + "." + number))) {
            number++;
        }
        Path target = removed.resolve(member.getFileName() + "." + number);
        PlatformFiles.rename(member, target);
        return target;
    }

    String endpoints() throws IOException {
        return members().stream().map(LocalMember::clientUrl).collect(Collectors.joining(","));
    }

    /** Returns the flags that all members get. */
    List<String> flags() throws IOException {
        List<String> flags = new ArrayList<>(List.of("--initial-cluster-token", token()));
        if (isSecure()) {
            for (String prefix : List.of("--", "--peer-")) {
                flags.addAll(List.of(
                        prefix + "cert-file",
                        secret("member.pem").toString(),
                        prefix + "key-file",
                        secret("member.key").toString()));
            }
            flags.addAll(List.of("--peer-trusted-ca-file", secret("ca.pem").toString(), "--peer-client-cert-auth"));
            flags.addAll(List.of("--peer-cert-allowed-cn", MEMBER_NAME));
        }
        if (Files.exists(root.resolve("flags"))) {
            // A user may have edited the file.
            Stream.of(Files.readString(root.resolve("flags")).split("[\0\r\n]"))
                    .filter(flag -> !flag.isBlank())
                    .forEach(flags::add);
        }
        return flags;
    }

    void saveFlags(List<String> flags) throws IOException {
        Files.write(root.resolve("flags"), flags);
    }

    private String token() throws IOException {
        return Files.exists(root.resolve("token"))
                ? Files.readString(root.resolve("token")).strip()
                : "pharos-cluster";
    }

    /** Returns the directory in which the members of a successor cluster are built. */
    Path draft() {
        return root.resolve(".draft");
    }

    /** Commits the members of the draft. {@link #completeSuccession} puts them in place. */
    void commitDraft(String token) throws IOException {
        DurableFiles.replace(draft().resolve("token"), token + "\n");
        DurableFiles.rename(draft(), root.resolve(SUCCESSOR));
    }

    /** Replaces the members with those of a committed draft, if there is one. Returns messages for the user. */
    List<String> completeSuccession() throws IOException {
        Path successor = root.resolve(SUCCESSOR);
        List<String> messages = new ArrayList<>();
        for (LocalMember member : new ClusterDirectory(successor).members()) {
            Optional<LocalMember> former = find(member.name());
            if (former.isPresent() && Files.exists(former.get().data())) {
                messages.add("moved the old files of " + member.name() + " to "
                        + moveToRemoved(former.get().directory()));
            }
            DurableDirectories.remove(root.resolve(member.name()));
            DurableFiles.rename(member.directory(), root.resolve(member.name()));
        }
        if (Files.exists(successor.resolve("token"))) {
            DurableFiles.replace(root.resolve("token"), Files.readString(successor.resolve("token")));
        }
        DurableDirectories.remove(successor);
        return messages;
    }

    boolean isSecure() {
        return Files.isDirectory(root.resolve("security"));
    }

    private Path secret(String name) {
        return root.resolve("security").resolve(name);
    }

    /** Creates a CA, one certificate for all members, and a password. The directory appears atomically. */
    void createSecrets() throws IOException {
        Path draft = root.resolve("security.new");
        CertificateAuthority authority = CertificateAuthority.create("pharos-cluster CA", AUTHORITY_VALIDITY);
        CertificateAuthority.write(authority.identity(), draft.resolve("ca.pem"), draft.resolve("ca.key"));
        CertificateAuthority.write(
                authority.issue(MEMBER_NAME, List.of("localhost", HOST), MEMBER_VALIDITY),
                draft.resolve("member.pem"),
                draft.resolve("member.key"));
        NewPassword.inFile(draft.resolve("root-password"));
        PlatformFiles.rename(draft, root.resolve("security"));
    }

    Path rootPassword() {
        return secret("root-password");
    }

    /** Returns the flags with which a client works as the user root, without the endpoints. */
    Map<String, String> clientFlags() {
        return isSecure()
                ? Map.of(
                        "cacert",
                        secret("ca.pem").toString(),
                        "user",
                        "root",
                        "password-file",
                        rootPassword().toString())
                : Map.of();
    }

    /** Returns whether the scripts exist that set the variables of clients; in a secure cluster, once it has users. */
    boolean hasVariables() {
        return Files.exists(variables(Shell.ofThisSystem().get(0)));
    }

    Path variables(Shell shell) {
        return shell.script(root.resolve("env"));
    }

    void saveVariables() throws IOException {
        Map<String, String> variables = new TreeMap<>();
        clientFlags().forEach((flag, value) -> variables.put(CommonFlags.variable(flag), value));
        variables.put(CommonFlags.variable("endpoints"), endpoints());
        // A credentials file would take precedence, and send the commands to another cluster.
        variables.put(CredentialsFile.VARIABLE, "");
        for (Shell shell : Shell.ofThisSystem()) {
            Files.write(
                    variables(shell),
                    variables.entrySet().stream()
                            .map(variable -> shell.assignment(variable.getKey(), variable.getValue(), root))
                            .toList());
        }
    }
}
