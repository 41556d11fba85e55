package dev.pharos.cli.pharos.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import dev.pharos.cli.frame.NewPassword;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.kvstore.auth.PasswordHashes;
import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The operator's directory for a cluster on several machines, which {@code pharos init} creates.
 *
 * <pre>
 *   admin.credentials   the login of root
 *   ca/                 the keys of the two CAs, and the peer certificates that were issued and revoked
 *   NAME/               everything that a member needs, and nothing else
 *   backup/             everything that the continuous backup needs
 * </pre>
 *
 * <p>Peers have a CA of their own, so that no other certificate of a company's CA opens the peer port.
 */
record ProductionClusterDirectory(Path root) {
    private static final String CONFIG = "pharos.yml";
    private static final String BOOTSTRAP = "bootstrap";
    private static final String BACKUP = Preset.BACKUP.label();
    private static final String CLIENTS = "clients";
    private static final String PEERS = "peers";
    private static final int BCRYPT_COST = 10;
    private static final Pattern CLIENT_URL =
            Pattern.compile("(?m)^advertise-client-urls: *['\"]?https://([^,'\"\\s]+)");

    static boolean isMemberName(String name) {
        return name.matches("[A-Za-z][A-Za-z0-9._-]{0,62}")
                && !name.matches("(?i)ca|backup|removed|lock|admin\\.credentials");
    }

    /** Returns the directory that a credentials file belongs to; empty for a copy, and for any other credentials. */
    static Optional<ProductionClusterDirectory> ofAdminCredentials(Path file) throws IOException {
        Path real = file.toRealPath();
        return Optional.ofNullable(real.getParent())
                .map(ProductionClusterDirectory::new)
                .filter(directory ->
                        directory.exists() && directory.adminCredentials().equals(real));
    }

    boolean exists() {
        return Files.exists(ca(PEERS + ".pem"));
    }

    Path adminCredentials() {
        return root.resolve("admin.credentials");
    }

    Path backup() {
        return root.resolve(BACKUP);
    }

    private Path backupCredentials() {
        return backup().resolve("backup.credentials");
    }

    private Path ca(String name) {
        return root.resolve("ca").resolve(name);
    }

    private CertificateAuthority authority(String name) {
        return CertificateAuthority.load(ca(name + ".pem"), ca(name + ".key"));
    }

    private Path tls(MemberAddress member, String file) {
        return root.resolve(member.name()).resolve("tls").resolve(file);
    }

    /**
     * Fills this directory, which must be empty.
     *
     * @param companyCa signs the certificates that clients verify
     * @param aliases further host names for those certificates
     */
    void create(
            List<MemberAddress> members,
            Optional<CertificateAuthority> companyCa,
            List<String> aliases,
            Optional<String> backupUrl)
            throws IOException {
        String token = "pharos-" + UUID.randomUUID();
        saveAuthority(
                CLIENTS,
                companyCa.orElseGet(
                        () -> CertificateAuthority.create(token + " CA", ClusterDirectory.AUTHORITY_VALIDITY)));
        saveAuthority(PEERS, CertificateAuthority.create(token + " peer CA", ClusterDirectory.AUTHORITY_VALIDITY));
        write(ca("aliases"), String.join("\n", aliases));

        long id = ClusterIds.forCluster(members.stream()
                .map(member -> ClusterIds.forInitialMember(List.of(member.peerUrl()), token))
                .toList());
        Map<String, String> login = new HashMap<>(
                Map.of("cluster", Long.toHexString(id), "endpoints", endpointsOf(members), "user", "root"));
        String users = "# Allows this member to found its cluster once. The member deletes this file.\nroot="
                + createLogin(adminCredentials(), login);
        if (backupUrl.isPresent()) {
            login.putAll(Map.of("application", BACKUP, "user", new ApplicationKeys(BACKUP).user(1)));
            login.put("members", endpointsOf(members));
            users += BACKUP + "=" + createLogin(backupCredentials(), login);
            write(backup().resolve("encryption.key"), NewPassword.random() + NewPassword.random() + "\n");
            write(backup().resolve("environment"), resource("backup.env").replace("@URL@", backupUrl.get()));
        }
        for (MemberAddress member : members) {
            writeMember(member, resource(CONFIG).replace("@TOKEN@", token));
            write(root.resolve(member.name()).resolve(BOOTSTRAP), users);
        }
        listMembersInOptions();
    }

    private void saveAuthority(String name, CertificateAuthority authority) {
        CertificateAuthority.write(authority.identity(), ca(name + ".pem"), ca(name + ".key"));
    }

    /** Writes a credentials file with a new password, and returns a line with its hash. */
    private String createLogin(Path file, Map<String, String> others) throws IOException {
        String password = NewPassword.random();
        Map<String, String> fields = new HashMap<>(others);
        fields.put("password", password);
        write(file, new CredentialsFile(fields).encode() + Files.readString(ca(CLIENTS + ".pem")));
        return PasswordHashes.hash(ByteString.copyFromUtf8(password), BCRYPT_COST)
                        .toStringUtf8() + "\n";
    }

    private static String resource(String name) throws IOException {
        return Resources.toString(Resources.getResource(ProductionClusterDirectory.class, name), UTF_8);
    }

    private static String endpointsOf(List<MemberAddress> members) {
        return members.stream().map(MemberAddress::clientUrl).collect(Collectors.joining(","));
    }

    /** Returns the members that have a directory, by name. */
    List<MemberAddress> members() throws IOException {
        List<MemberAddress> members = new ArrayList<>();
        for (Path directory : list(root)) {
            if (Files.exists(directory.resolve(CONFIG))) {
                Matcher url = CLIENT_URL.matcher(Files.readString(directory.resolve(CONFIG)));
                if (!url.find()) {
                    throw new IllegalStateException(
                            directory.resolve(CONFIG) + " has no https URL in advertise-client-urls");
                }
                members.add(MemberAddress.parse(directory.getFileName() + "=" + url.group(1)));
            }
        }
        return members;
    }

    Optional<MemberAddress> find(String name) throws IOException {
        return members().stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** Fails now if a later step could not issue certificates, or would have no options to copy. */
    void requireComplete() throws IOException {
        Stream.of(CLIENTS, PEERS).forEach(this::authority);
        if (members().isEmpty()) {
            throw new IllegalStateException(root + " contains no member; copy the " + CONFIG
                    + " of a member back to NAME/" + CONFIG + " there");
        }
    }

    /**
     * Writes the directory of a member that joins or moves. It keeps its options, or gets those of another member.
     */
    void saveMember(MemberAddress member) throws IOException {
        MemberAddress model = find(member.name()).orElse(members().get(0));

        writeMember(member, Files.readString(root.resolve(model.name()).resolve(CONFIG)));
        listMembersInOptions();
    }

    /** A member without data finds its cluster through this option. */
    private void listMembersInOptions() throws IOException {
        String cluster = members().stream()
                .map(member -> member.name() + "=" + member.peerUrl())
                .collect(Collectors.joining(","));
        for (MemberAddress member : members()) {
            Path file = root.resolve(member.name()).resolve(CONFIG);
            write(file, withOption(Files.readString(file), "initial-cluster", cluster));
        }
    }

    private void writeMember(MemberAddress member, String model) throws IOException {
        String config = model;
        if (!members().contains(member)) {
            config = withOption(config, "name", member.name());
            config = withOption(config, "listen-client-urls", member.listener().clientUrl());
            config = withOption(config, "advertise-client-urls", member.clientUrl());
            config = withOption(config, "listen-peer-urls", member.listener().peerUrl());
            config = withOption(config, "initial-advertise-peer-urls", member.peerUrl());
        }
        issueCertificates(member);
        write(root.resolve(member.name()).resolve(CONFIG), config);
    }

    private static String withOption(String config, String name, String value) {
        return withLine(config, name + ":", " '" + value + "'");
    }

    /** Replaces a line together with its indented continuation, or adds it at the top. */
    private static String withLine(String text, String start, String rest) {
        Matcher line = Pattern.compile("(?m)^" + start + ".*(\\R +\\S.*)*").matcher(text);
        return line.find() ? line.replaceAll(Matcher.quoteReplacement(start + rest)) : start + rest + "\n" + text;
    }

    /** Writes new keys and certificates for a member, and returns when they expire. The old ones stay valid. */
    Instant issueCertificates(MemberAddress member) throws IOException {
        List<String> hosts = Stream.concat(
                        Stream.of(member.host()),
                        Files.readAllLines(ca("aliases")).stream().map(String::strip))
                .filter(host -> !host.isEmpty())
                .distinct()
                .toList();
        CertificateAuthority clients = authority(CLIENTS);
        CertificateAuthority peers = authority(PEERS);
        Identity server = clients.issue(member.name(), hosts, ClusterDirectory.MEMBER_VALIDITY);
        Identity peer = peers.issue(member.name(), List.of(member.host()), ClusterDirectory.MEMBER_VALIDITY);
        CertificateAuthority.write(server, tls(member, "server.pem"), tls(member, "server.key"));
        CertificateAuthority.write(peer, tls(member, "peer.pem"), tls(member, "peer.key"));
        write(
                issuedTo(member.name())
                        .resolve(peer.chain().get(0).getSerialNumber().toString(16) + ".pem"),
                Files.readString(tls(member, "peer.pem")));
        write(tls(member, "peer-ca.pem"), Files.readString(ca(PEERS + ".pem")));
        writeRevocationList(member);
        return Stream.of(server, clients.identity(), peers.identity())
                .map(each -> each.chain().get(0).getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private Path issuedTo(String name) {
        return ca("issued").resolve(name);
    }

    /** Adds all peer certificates of a member to the revocation lists in the members' directories. */
    void revoke(String name) throws IOException {
        PlatformFiles.createPrivateDirectories(ca("revoked"));
        for (Path issued : list(issuedTo(name))) {
            DurableFiles.rename(issued, ca("revoked").resolve(issued.getFileName()));
        }
        for (MemberAddress member : members()) {
            writeRevocationList(member);
        }
    }

    private void writeRevocationList(MemberAddress member) throws IOException {
        authority(PEERS)
                .writeRevocationList(
                        list(ca("revoked")).stream()
                                .map(file -> PemFiles.loadCertificates(file)[0])
                                .toList(),
                        tls(member, "peer.crl"));
    }

    /** Deletes the operator's copy of a bootstrap file, so that copying the directory again founds nothing. */
    void forbidFounding(String name) throws IOException {
        if (Files.isWritable(root.resolve(name))) {
            Files.deleteIfExists(root.resolve(name).resolve(BOOTSTRAP));
        }
    }

    boolean wasRemoved(String name) {
        return new ClusterDirectory(root).wasRemoved(name);
    }

    /** Moves the directory of a former member aside. It contains the data if the member has run in it. */
    void retire(String name) throws IOException {
        forbidFounding(name);
        ClusterDirectory.moveToRemoved(root.resolve(name));
    }

    /** Points the credentials files in this directory at these client URLs. */
    void saveEndpoints(List<String> urls) throws IOException {
        for (Path file : List.of(adminCredentials(), backupCredentials())) {
            if (Files.exists(file)) {
                write(file, withLine(Files.readString(file), "endpoints=", String.join(",", urls)));
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    private static void write(Path file, String text) throws IOException {
        PlatformFiles.createPrivateDirectories(Objects.requireNonNull(file.getParent()));
        DurableFiles.replacePrivate(file, out -> out.write(text.getBytes(UTF_8)));
    }
}
