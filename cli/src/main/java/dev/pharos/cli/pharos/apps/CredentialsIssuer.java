package dev.pharos.cli.pharos.apps;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.NewPassword;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.apps.ApplicationStore.Step;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.InternalClients;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Creates the users of applications, and writes their credentials files. */
record CredentialsIssuer(RunningCommand command, ServicesContext cluster, ApplicationStore store) {
    static final Flag ENDPOINTS =
            Flag.string("advertise-endpoints", "", "URLs for the credentials file (default: those of the members)");
    static final Flag NO_PASSWORD =
            Flag.bool("no-password", "log in with a client certificate whose CN is the name of the user");

    /**
     * Returns the step that adds a user. The step replaces a file only if it holds valid credentials of the same
     * application, and then keeps its other fields, except for outdated facts about the cluster.
     */
    Step plan(String name, Path file) {
        MemberListResponse members = members();
        Map<String, String> fields = new HashMap<>(Map.of("application", name, "endpoints", endpointsOf(members)));
        Optional<Path> authorities = cluster.tls().flatMap(TlsOptions::caCertificates);
        if (Files.exists(file)) {
            fields.putAll(requireCurrent(name, file).values());
            if (!fields.containsKey("password")) {
                throw new IllegalStateException(name
                        + " logs in with a certificate, so there is no password to rotate; replace"
                        + " the certificate by one with the same CN");
            }
            fields.put(
                    "endpoints",
                    ServicesContext.optionalString(command, ENDPOINTS.name())
                            .orElseGet(() -> updatedEndpoints(new CredentialsFile(fields), members)));
            authorities =
                    fields.remove("cacert", file.toAbsolutePath().toString()) ? Optional.of(file) : Optional.empty();
        }
        fields.put("cluster", idOf(members));
        List<Endpoint> endpoints = new CredentialsFile(fields).endpoints();
        String advertised = String.join(",", advertisedUrls(members, endpoints));
        if (advertised.equals(fields.get("endpoints"))) {
            fields.put("members", advertised);
        }
        if (!Files.isWritable(file.toAbsolutePath().resolveSibling("."))) {
            throw new IllegalStateException("cannot write " + file + ": its directory is missing or not writable");
        }
        String certificates = authorities.map(CredentialsIssuer::certificatesIn).orElse("");
        return new Step(name, "write new credentials to " + file, () -> issue(name, file, fields, certificates));
    }

    private MemberListResponse members() {
        return Futures.await(
                cluster.client().rpc().cluster().list(MemberListRequest.getDefaultInstance(), cluster.timeout()));
    }

    private static String idOf(MemberListResponse members) {
        return Long.toHexString(members.getHeader().getClusterId());
    }

    /** Checks that a file lets an application log in to this cluster. It may be the only copy for another cluster. */
    CredentialsFile requireCurrent(String name, Path file) {
        String problem = file + " exists, and does not contain current credentials of " + name
                + " for this cluster; remove it, or choose another file with --out";
        try {
            CredentialsFile content = CredentialsFile.read(file);
            String user =
                    content.value("user").or(() -> content.value("application")).orElse("");
            // Without authentication, the login below succeeds with any password.
            boolean isForeign = store.isAuthenticationDisabled()
                    && !content.value("cluster").equals(Optional.of(idOf(members())));
            if (isForeign || !store.usersOf(name).contains(user)) {
                throw new IllegalStateException(problem);
            }
            if (content.value("password").isPresent()) {
                try (Client login = InternalClients.forUser(
                        cluster.client(),
                        new Credentials.UserPassword(
                                user, content.value("password").get()))) {
                    Futures.await(login.authenticate());
                }
            }
            return content;
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalStateException(problem, unreadable);
        } catch (CallFailedException failure) {
            throw failure.is(EtcdError.AUTH_FAILED) ? new IllegalStateException(problem, failure) : failure;
        }
    }

    /** The user comes first, because running clients switch to the new content at once. */
    private void issue(String name, Path file, Map<String, String> fields, String certificates) {
        Optional<String> password = command.arguments().isSet(NO_PASSWORD.name())
                        && command.arguments().isTrue(NO_PASSWORD.name())
                ? Optional.empty()
                : Optional.of(NewPassword.random());
        String user = store.addUser(name, password);

        password.ifPresent(secret -> fields.putAll(Map.of("user", user, "password", secret)));
        String text = new CredentialsFile(fields).encode() + certificates;
        try {
            write(file, text);
        } catch (IOException unwritable) {
            store.deleteUser(user);
            throw new UncheckedIOException(unwritable);
        }
        if (!fields.containsKey("cert")
                && (password.isEmpty()
                        || cluster.tls().flatMap(TlsOptions::certificate).isPresent())) {
            cluster.warn("if the user " + user
                    + " needs a client certificate, add the lines cert=FILE and key=FILE at the top of " + file);
        }
    }

    /** A replaced file keeps its owner and its group, because the application rarely runs as the operator. */
    private static void write(Path file, String text) throws IOException {
        Path target = Files.exists(file) ? file.toRealPath() : file;
        Path draft = target.resolveSibling("." + target.getFileName() + ".new");
        try {
            DurableFiles.replacePrivate(draft, out -> out.write(text.getBytes(UTF_8)));
            if (Files.exists(target)) {
                PlatformFiles.copyAccess(target, draft, "rw-r-----");
            }
            DurableFiles.rename(draft, target);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Copies nothing but certificates, because the source may be the operator's own credentials file. */
    private static String certificatesIn(Path file) {
        return Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----")
                .matcher(new String(PemFiles.read(file), UTF_8))
                .results()
                .map(block -> block.group() + "\n")
                .collect(Collectors.joining());
    }

    /**
     * An operator often connects to a single member, or through localhost. Any other address may be a load balancer.
     */
    private String endpointsOf(MemberListResponse members) {
        return ServicesContext.optionalString(command, ENDPOINTS.name()).orElseGet(() -> {
            List<Endpoint> used = cluster.client().endpoints();
            List<String> urls = used.stream().map(this::urlOf).sorted().toList();
            List<String> advertised = advertisedUrls(members, used);
            boolean isBetter = advertised.containsAll(urls)
                    || (!advertised.isEmpty()
                            && urls.stream().allMatch(CredentialsIssuer::isLocal)
                            && advertised.stream().noneMatch(CredentialsIssuer::isLocal));
            return String.join(",", isBetter ? advertised : urls);
        });
    }

    /**
     * The field {@code members} repeats endpoints that were taken from the member list. Other endpoints were chosen by
     * an operator, and may be the only ones that the application can reach.
     */
    private String updatedEndpoints(CredentialsFile old, MemberListResponse members) {
        String endpoints = old.value("endpoints").orElseThrow();
        String advertised = String.join(",", advertisedUrls(members, old.endpoints()));
        if (advertised.isEmpty() || advertised.equals(endpoints)) {
            return endpoints;
        }
        if (old.value("members").equals(Optional.of(endpoints))) {
            return advertised;
        }
        cluster.warn("the file keeps its endpoints " + endpoints + "; to use the members instead, add --"
                + ENDPOINTS.name() + " " + advertised);
        return endpoints;
    }

    /** Returns the URLs of the voting members that have the same scheme as the given endpoints. */
    private List<String> advertisedUrls(MemberListResponse members, List<Endpoint> used) {
        String first = used.stream().map(this::urlOf).sorted().findFirst().orElseThrow();
        String scheme = first.substring(0, first.indexOf(':') + 1);
        return members.getMembersList().stream()
                .filter(member -> !member.getIsLearner())
                .flatMap(member -> member.getClientURLsList().stream())
                .filter(url -> url.startsWith(scheme))
                .sorted()
                .toList();
    }

    private String urlOf(Endpoint endpoint) {
        return endpoint.scheme() != Endpoint.Scheme.NONE
                ? endpoint.toString()
                : (cluster.tls().isPresent() ? "https://" : "http://") + endpoint.address();
    }

    private static boolean isLocal(String url) {
        return url.matches("https?://(localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|\\[::1?]):.*");
    }
}
