package dev.pharos.cli.pharos.operate;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.formats.internal.Quota;
import dev.pharos.formats.internal.Quota.Kind;
import dev.pharos.formats.internal.Quota.Limit;
import dev.pharos.formats.internal.Quota.Subject;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.value.Bytes;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The commands of {@code pharos quota}. */
public final class QuotaCommands {
    private static final String SUBJECT = "user NAME | prefix PREFIX | address IP";

    private QuotaCommands() {}

    public static List<Command> all() {
        CommandSyntax set = new CommandSyntax(
                "set",
                SUBJECT,
                """
                Sets limits for a user, a prefix or, if authentication is disabled, a client address
                Limits that you do not specify are unchanged. The value "none" removes a limit. For example:
                  pharos quota set prefix jobs/ --bytes 100MiB --writes-per-second 50""",
                flag(Limit.BYTES, "maximum size of the current keys and values; for a user, of all keys it may write"),
                flag(Limit.KEYS, "maximum number of keys; for a user, of all keys it may write"),
                flag(Limit.KEY_MEMORY, "maximum memory for those keys; each counts twice its length plus 96 bytes"),
                flag(Limit.LEASES, "maximum number of leases requested; for a prefix, of leases with a key under it"),
                flag(Limit.WATCHES, "maximum number of watches on each member"),
                flag(Limit.WRITES_PER_SECOND, "maximum write requests per second; 0 blocks writes"),
                flag(Limit.BYTES_PER_SECOND, "maximum bytes of keys and values put per second; limits history growth"));
        CommandSyntax clean = new CommandSyntax(
                "clean",
                "user NAME | address IP",
                "Revokes leaked leases: all leases of a user or an address that have no keys\n"
                        + "Stop the client first, because a running client may be about to use such a lease.",
                Flag.bool("yes", "confirm that the leases are to be revoked"));
        return List.of(
                Command.of(set, QuotaCommands::set),
                Command.of(new CommandSyntax("list", "", "Shows the quotas and their usage"), QuotaCommands::list),
                Command.of(new CommandSyntax("remove", SUBJECT, "Removes a whole quota"), QuotaCommands::remove),
                Command.of(clean, QuotaCommands::clean));
    }

    private static Flag flag(Limit limit, String description) {
        return Flag.string(limit.label(), "", description);
    }

    private static Subject subjectOf(RunningCommand command) {
        List<String> words = ServicesContext.positional(command, 0, 2);
        Kind kind = (words.size() == 2 ? Kind.named(words.get(0)) : Optional.<Kind>empty())
                .orElseThrow(() -> ExitException.badArguments("specify the subject of the quota: " + SUBJECT));
        String name = words.get(1);
        if (kind == Kind.USER && name.isEmpty()) {
            throw ExitException.badArguments("the user name must not be empty");
        }
        if (kind == Kind.ADDRESS && !name.equals("local")) {
            name = Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(name))
                    .orElseThrow(() -> ExitException.badArguments("specify an IP address, or local for Unix sockets"))
                    .getHostAddress();
        }
        return new Subject(kind, Bytes.fromUtf8(name));
    }

    private static void set(RunningCommand command) throws InterruptedException {
        Subject subject = subjectOf(command);
        Map<Limit, OptionalLong> changes = new EnumMap<>(Limit.class);
        Arrays.stream(Limit.values())
                .filter(limit -> command.arguments().isSet(limit.label()))
                .forEach(limit ->
                        changes.put(limit, parse(limit, command.arguments().string(limit.label()))));
        if (changes.isEmpty()) {
            throw ExitException.badArguments("specify a limit, such as --keys 1000; see: pharos help quota set");
        }
        try (ServicesContext context = ServicesContext.connect(command)) {
            int count = read(context).size();
            Kv kv = context.client().kv().withTimeout(context.timeout());
            Map<Limit, Long> limits = new EnumMap<>(Limit.class);
            kv.get(subject.key())
                    .flatMap(pair -> Quota.decode(pair.key(), pair.value()))
                    .ifPresent(before -> limits.putAll(before.limits()));
            if (limits.isEmpty() && count >= Quota.MAX_COUNT) {
                throw ExitException.error("the cluster already has " + count + " quotas; remove a quota first");
            }
            changes.forEach((limit, value) ->
                    value.ifPresentOrElse(number -> limits.put(limit, number), () -> limits.remove(limit)));
            if (limits.isEmpty()) {
                kv.delete(Delete.key(subject.key()));
            } else {
                kv.put(Put.of(
                        subject.key(),
                        Bytes.fromUtf8(ExitException.checkingArguments(() -> new Quota(subject, limits))
                                .toJson()
                                .toString())));
            }
            print(context, read(context));
        }
    }

    private static OptionalLong parse(Limit limit, String text) {
        try {
            return text.equals("none")
                    ? OptionalLong.empty()
                    : OptionalLong.of(isSize(limit) ? ByteSizes.parse(text) : Long.parseLong(text));
        } catch (ArithmeticException | NumberFormatException malformed) {
            throw ExitException.badArguments("--" + limit.label() + " must be "
                    + (isSize(limit) ? "a size such as 10MiB" : "a whole number") + " or none, not \"" + text + "\"");
        }
    }

    private static boolean isSize(Limit limit) {
        return limit == Limit.BYTES || limit == Limit.KEY_MEMORY || limit == Limit.BYTES_PER_SECOND;
    }

    private static void remove(RunningCommand command) throws InterruptedException {
        Subject subject = subjectOf(command);
        try (ServicesContext context = ServicesContext.connect(command)) {
            Kv kv = context.client().kv().withTimeout(context.timeout());
            if (kv.delete(Delete.key(subject.key())).deleted() == 0) {
                throw new IllegalStateException("there is no quota for " + subject + "; see: pharos quota list");
            }
            print(context, read(context));
        }
    }

    private static void clean(RunningCommand command) throws InterruptedException {
        Subject subject = subjectOf(command);
        if (subject.kind() == Kind.PREFIX || !command.arguments().isTrue("yes")) {
            throw ExitException.badArguments("this revokes all leases of a user or an address (not a prefix) that have"
                    + " no keys, shown as UNUSED by pharos top; stop its clients, and add --yes");
        }
        ProgressLine progress = command.progress();
        Set<String> revoked = new HashSet<>();
        List<String> failures = new ArrayList<>();
        try (ServicesContext context = ServicesContext.connect(command)) {
            for (Endpoint endpoint : context.client().endpoints()) {
                try (Client member = context.client().forEndpoint(endpoint)) {
                    // A member that is cut off from the others would list outdated leases.
                    member.kv().withTimeout(context.timeout()).get(subject.key());
                    Optional<String> problem =
                            clean(subject, new ConsoleApiClient(member, context.timeout()), revoked, progress);
                    // Each member knows all leases of a user, but only the one that granted a lease knows its address.
                    if (subject.kind() == Kind.USER) {
                        failures.clear();
                        problem.ifPresent(failures::add);
                        break;
                    }
                    problem.ifPresent(failures::add);
                } catch (CallFailedException failure) {
                    failures.add(endpoint + ": " + failure.getMessage());
                }
            }
            progress.clear();
            if (subject.kind() == Kind.ADDRESS
                    && failures.isEmpty()
                    && countMembers(context) > context.client().endpoints().size()) {
                failures.add("only the granting member records a lease's address, so list all members in --endpoints");
            }
            context.print(
                    () -> "Revoked " + TerminalText.count(revoked.size(), "lease") + ".\n",
                    () -> new Gson().toJsonTree(Map.of("revoked", revoked.size())));
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("some leases may remain: " + String.join("; ", failures));
        }
    }

    private static int countMembers(ServicesContext context) {
        return Futures.await(context.client()
                        .rpc()
                        .cluster()
                        .list(MemberListRequest.getDefaultInstance(), context.timeout()))
                .getMembersCount();
    }

    /** Revokes as many leases as the member counts at the start, and returns a problem if more have appeared since. */
    private static Optional<String> clean(
            Subject subject, ConsoleApiClient pages, Set<String> revoked, ProgressLine progress)
            throws InterruptedException {
        Map<String, String> owner =
                Map.of(subject.kind().label(), subject.name().toUtf8());
        JsonObject page = pages.get("quotas", owner);
        long left = page.get("unusedLeaseCount").getAsLong();
        for (List<String> ids = ConsoleApiClient.strings(page, "unusedLeases");
                !ids.isEmpty();
                ids = ConsoleApiClient.strings(pages.get("quotas", owner), "unusedLeases")) {
            if (left <= 0) {
                return Optional.of(subject + " is still creating leases without keys; stop the client and try again");
            }
            left -= ids.size();
            List<CompletableFuture<?>> revokes = new ArrayList<>();
            ids.forEach(id -> revokes.add(pages.client().leases().async().revoke(Long.parseUnsignedLong(id, 16))));
            for (int i = 0; i < ids.size(); i++) {
                try {
                    Futures.await(revokes.get(i));
                    revoked.add(ids.get(i));
                } catch (CallFailedException failure) {
                    if (!failure.is(EtcdError.LEASE_NOT_FOUND)) {
                        throw failure;
                    }
                }
            }
            progress.show("revoked " + revoked.size() + " leases");
        }
        return Optional.empty();
    }

    private static void list(RunningCommand command) throws InterruptedException {
        ServicesContext.positional(command, 0, 0);
        try (ServicesContext context = ServicesContext.connect(command)) {
            print(context, read(context));
        }
    }

    private static List<JsonObject> read(ServicesContext context) throws InterruptedException {
        return ConsoleApiClient.objects(new ConsoleApiClient(context).get("quotas", Map.of()), "quotas");
    }

    private static void print(ServicesContext context, List<JsonObject> quotas) {
        context.print(
                () -> quotas.isEmpty() ? "There are no quotas.\n" : table(quotas), () -> new Gson().toJsonTree(quotas));
    }

    private static String table(List<JsonObject> quotas) {
        List<String> head = new ArrayList<>(List.of("KIND", "NAME"));
        Arrays.stream(Limit.values()).forEach(limit -> head.add(limit.label().toUpperCase(Locale.ROOT)));
        head.add("NOTE");
        AlignedColumns table = AlignedColumns.withHead(head.toArray(String[]::new));
        for (JsonObject quota : quotas) {
            List<String> row = new ArrayList<>(List.of(ConsoleApiClient.text(quota, "kind")));
            row.add(ConsoleApiClient.text(quota, "name").isEmpty() ? "\"\"" : ConsoleApiClient.text(quota, "name"));
            for (Limit limit : Limit.values()) {
                String used = amount(quota.getAsJsonObject("used"), limit);
                row.add((used.isEmpty() ? "" : used + "/") + amount(quota.getAsJsonObject("limits"), limit));
            }
            row.add(ConsoleApiClient.text(quota, "warning"));
            table.row(row.toArray(String[]::new));
        }
        return table.toString();
    }

    private static String amount(JsonObject amounts, Limit limit) {
        String number = ConsoleApiClient.text(amounts, limit.label());
        return isSize(limit) && !number.isEmpty() ? ByteSizes.format(Long.parseLong(number)) : number;
    }
}
