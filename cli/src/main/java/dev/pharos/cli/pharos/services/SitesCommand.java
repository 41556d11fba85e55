package dev.pharos.cli.pharos.services;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.BatchedDeletion;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The commands of {@code pharos sites}. Each acts on the site whose cluster it is connected to. */
public record SitesCommand(CommandSyntax syntax, Action action) implements Command {
    private static final Flag WAIT =
            Flag.duration("wait", "3s", "time to wait for consumers in other sites, which cannot acknowledge");

    /** What a command does. */
    interface Action {
        void run(RunningCommand command, ServicesContext context) throws InterruptedException;
    }

    public static List<Command> all() {
        return List.of(
                new SitesCommand(
                        new CommandSyntax("list", "", "Shows the links from other sites, and where calls go"),
                        SitesCommand::list),
                new SitesCommand(
                        new CommandSyntax(
                                "drain",
                                "",
                                """
                        Sends the calls of this site's services to other sites
                        Sets site-drained=true for each service that is exported or fails over.
                        A call that no other site can take, or that names this site, still comes here.""",
                                WAIT,
                                Flag.bool("force", "drain even if other sites cannot take all calls")),
                        SitesCommand::drain),
                new SitesCommand(
                        new CommandSyntax("undrain", "", "Gradually returns calls to this site"),
                        SitesCommand::undrain),
                new SitesCommand(new CommandSyntax("accept", "SITE", """
                        Allows a link to copy from a source that has become empty or has moved
                        Keys that the source lacks are then deleted from the copy."""), SitesCommand::accept),
                new SitesCommand(
                        new CommandSyntax(
                                "remove",
                                "SITE",
                                "Deletes the copy of a site that no agent imports any more",
                                Flag.string("prefix", "", "delete only the copy of this prefix"),
                                Flag.bool("yes", "confirm the deletion")),
                        SitesCommand::remove));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        int count = syntax.arguments().isEmpty() ? 0 : 1;
        ServicesContext.positional(command, count, count);
        try (ServicesContext context = ServicesContext.open(command)) {
            action.run(command, context);
        }
    }

    private static List<SiteLink> links(ServicesContext context) {
        Map<String, Bytes> values = new HashMap<>();
        context.client()
                .kv()
                .get(Get.prefix(SiteKeys.LINKS))
                .keyValues()
                .forEach(pair -> values.put(pair.key().toUtf8(), pair.value()));
        return SiteLink.readAll(values);
    }

    /** Returns where the calls of the services with failover go, as a caller that starts now would send them. */
    private static SortedMap<String, List<SiteShare>> shares(ServicesContext context) {
        // A catalog would keep retrying after a rejection.
        context.client().kv().get(Get.prefix(context.keys().rootPrefix()).countOnly());
        try (ServiceCatalog catalog = ServiceCatalog.open(
                context.client(),
                context.keys(),
                context.keys().rootPrefix(),
                ServiceCatalog.Options.of(SelfPreservationOptions.defaults()))) {
            SortedMap<String, List<SiteShare>> shares = new TreeMap<>();
            Futures.await(catalog.ready().orTimeout(1, TimeUnit.MINUTES))
                    .forEach((name, service) -> shares.put(name, service.sites()));
            shares.values().removeIf(List::isEmpty);
            return shares;
        }
    }

    private static void list(RunningCommand command, ServicesContext context) {
        List<SiteLink> links = links(context);
        SortedMap<String, List<SiteShare>> shares = shares(context);
        context.print(() -> SiteFormatter.text(links, shares), () -> SiteFormatter.json(links, shares));
    }

    private static void drain(RunningCommand command, ServicesContext context) throws InterruptedException {
        List<ServiceRecord> services = select(context, policy -> policy.isExported() || policy.usesOtherSites());
        if (services.isEmpty()) {
            throw ExitException.error(
                    "no service of this site has the setting export, failover or home, so there are no calls to move");
        }
        SortedMap<String, List<SiteShare>> shares = shares(context);
        List<String> risks = services.stream()
                .filter(service -> !service.instances().isEmpty() && shares.containsKey(service.name()))
                .flatMap(service -> findRisk(service.name(), shares.getOrDefault(service.name(), List.of())).stream())
                .toList();
        risks.forEach(context::warn);
        if (!risks.isEmpty() && !command.arguments().isTrue("force")) {
            throw ExitException.error("nothing was drained; see \"pharos sites list\", or add --force");
        }
        List<String> drained = setDrained(context, services, "true");
        Thread.sleep(Math.max(0, command.arguments().duration(WAIT.name()).toMillis()));
        print(context, "Drained", drained);
        drained.stream()
                .filter(name -> !shares.containsKey(name))
                .forEach(name -> context.warn(name + " has no failover setting, so calls from this site stay here"));
    }

    private static Optional<String> findRisk(String service, List<SiteShare> sites) {
        long percent = Math.round(100
                * sites.stream()
                        .filter(site -> !site.site().equals(SiteShare.LOCAL))
                        .mapToDouble(SiteShare::capacity)
                        .sum());
        return percent >= 100
                ? Optional.empty()
                : Optional.of("other sites can take only " + percent + "% of the calls of " + service);
    }

    private static void undrain(RunningCommand command, ServicesContext context) {
        print(context, "Undrained", setDrained(context, select(context, FailoverPolicy::isDrained), ""));
    }

    private static List<ServiceRecord> select(ServicesContext context, Predicate<FailoverPolicy> test) {
        return context.registry().services().values().stream()
                .filter(service -> test.test(FailoverPolicy.of(service.settings())))
                .toList();
    }

    /** Sets or removes the setting of the drain, and returns the names of these services. */
    private static List<String> setDrained(ServicesContext context, List<ServiceRecord> services, String value) {
        List<String> names = services.stream().map(ServiceRecord::name).toList();
        for (int done = 0; done < names.size(); done++) {
            try {
                context.admin()
                        .updateSettings(
                                names.get(done),
                                before -> ServiceCommands.merge(before, Map.of(FailoverPolicy.DRAINED, value)));
            } catch (CallFailedException failure) {
                throw new IllegalStateException(
                        "only " + done + " of " + names.size() + " services were changed, so run the command again: "
                                + failure.getMessage(),
                        failure);
            }
        }
        return names;
    }

    private static void print(ServicesContext context, String done, List<String> names) {
        context.print(
                () -> done + ": " + (names.isEmpty() ? "nothing" : String.join(", ", names)) + "\n",
                () -> new Gson().toJsonTree(names));
    }

    /** Without its checkpoint, a link has no earlier source to compare with. */
    private static void accept(RunningCommand command, ServicesContext context) {
        SiteKeys site = importedSite(command, context);
        context.client().kv().delete(Delete.prefix(site.checkpointPrefix()));
        print(context, "Accepted; copying resumes within 30 seconds", List.of(site.site()));
    }

    private static void remove(RunningCommand command, ServicesContext context) {
        SiteKeys site = importedSite(command, context);
        String prefix = ServicesContext.optionalString(command, "prefix").orElse("");
        Kv kv = context.client().kv();
        if (!prefix.isEmpty() && kv.get(site.reportKey(prefix)).isEmpty()) {
            throw ExitException.error("no link copies " + prefix + " from " + site.site() + "; see: pharos sites list");
        }
        String copy = site.copyPrefix() + prefix;
        String agents = prefix.isEmpty() ? site.electionPrefix() : site.electionName(prefix) + "/";
        kv.get(Get.prefix(agents)).first().ifPresent(agent -> {
            throw ExitException.error("the agent " + agent.value().toUtf8() + " is still writing " + copy
                    + "; first restart all agents without that import");
        });
        if (!command.arguments().isTrue("yes")) {
            throw ExitException.badArguments("this deletes all keys under " + copy
                    + ", including configuration that applications may still read; to confirm, add --yes");
        }
        Compare hasNoAgent = Compare.absent(agents).forAll(KeyRange.prefix(Bytes.fromUtf8(agents)));
        Operation link = prefix.isEmpty()
                ? Delete.prefix(site.linkPrefix())
                : Txn.of(Delete.key(site.reportKey(prefix)), Delete.key(site.checkpointPrefix() + prefix));
        List<KeyRange> ranges = rangesToDelete(site, prefix, links(context));
        deleteCopy(
                kv,
                hasNoAgent,
                ranges,
                link,
                prefix.isEmpty()
                        ? Delete.prefix(site.checkpointPrefix())
                        : Delete.key(site.checkpointPrefix() + prefix));
        print(
                context,
                ranges.isEmpty() ? "Removed only the link, because another link also copies" : "Removed",
                List.of(copy));
    }

    /** Deletes a copy and its link in one transaction, unless the copy is too large for that. */
    private static void deleteCopy(
            Kv kv, Compare hasNoAgent, List<KeyRange> ranges, Operation link, Delete checkpoint) {
        Txn guard = Txn.when(hasNoAgent);
        Txn removal = guard.then(ranges.stream().map(Delete::range).toArray(Operation[]::new))
                .then(link);
        // Without its checkpoint, an agent that starts between two batches copies everything again.
        ToLongFunction<Delete> deleter = batch ->
                commitWithoutAgent(kv, guard.then(batch, checkpoint)).delete(0).deleted();
        BatchedDeletion.withTrimming(
                () -> ranges.forEach(range -> BatchedDeletion.trim(kv, range, deleter)),
                () -> commitWithoutAgent(kv, removal));
    }

    private static TxnResult commitWithoutAgent(Kv kv, Txn guarded) {
        TxnResult result = kv.commit(guarded);
        if (!result.succeeded()) {
            throw ExitException.error("an agent has just begun to write the copy, so it was not removed completely");
        }
        return result;
    }

    /** Returns the copy of a prefix, except for the keys that links for a wider or narrower prefix copy. */
    private static List<KeyRange> rangesToDelete(SiteKeys site, String prefix, List<SiteLink> links) {
        List<KeyRange> deletions = new ArrayList<>();
        KeyRange rest = KeyRange.prefix(Bytes.fromUtf8(site.copyPrefix() + prefix));
        for (SiteLink link : links) {
            KeyRange kept = KeyRange.prefix(Bytes.fromUtf8(new SiteKeys(link.site()).copyPrefix() + link.prefix()));
            if (!prefix.isEmpty() && !link.prefix().equals(prefix) && kept.intersects(rest)) {
                if (kept.covers(rest)) {
                    return deletions;
                }
                deletions.add(KeyRange.from(rest.key(), kept.key()));
                rest = KeyRange.from(kept.rangeEnd(), rest.rangeEnd());
            }
        }
        deletions.add(rest);
        return deletions;
    }

    private static SiteKeys importedSite(RunningCommand command, ServicesContext context) {
        SiteKeys site = ExitException.checkingArguments(
                () -> new SiteKeys(ServicesContext.positional(command, 1, 1).get(0)));
        if (links(context).stream().noneMatch(link -> link.site().equals(site.site()))) {
            throw new IllegalStateException("this cluster has no link from site " + site.site()
                    + "; run the command in the site that imports it, and see: pharos sites list");
        }
        return site;
    }

    /** Formats the links of a site, and where the calls of its services go. */
    private static final class SiteFormatter {
        static String text(List<SiteLink> links, Map<String, List<SiteShare>> shares) {
            Instant now = Instant.now();
            AlignedColumns table = AlignedColumns.withHead("SITE", "PREFIX", "STATE", "CONFIRMED", "LAG", "AGENT");
            StringBuilder notes = new StringBuilder();
            for (SiteLink link : links) {
                table.row(
                        link.site(),
                        link.prefix(),
                        link.state().text(),
                        link.age(now)
                                .map(age -> link.state() == SiteLink.State.CURRENT
                                        ? "within " + SiteLink.FRESH_TIME.toSeconds() + "s"
                                        : "within " + age.toSeconds() + "s")
                                .orElse("never"),
                        link.report()
                                .confirmation()
                                .filter(last -> link.state() == SiteLink.State.CURRENT)
                                .map(last -> last.lag().toMillis() + "ms")
                                .orElse("-"),
                        link.report().agent());
                Stream.of(link.problem(), link.report().skipped())
                        .filter(note -> !note.isEmpty())
                        .forEach(note -> notes.append(
                                "\n%s %s: %s\n".formatted(link.site(), link.prefix(), TerminalText.line(note))));
            }
            AlignedColumns calls = AlignedColumns.withHead("SERVICE", "SITE", "CALLS", "AVAILABLE", "NOTE");
            shares.forEach((service, sites) -> sites.forEach(site -> calls.row(
                    service,
                    site.site().equals(SiteShare.LOCAL) ? "(this site)" : site.site(),
                    Math.round(site.share() * 100) + "%",
                    Integer.toString(site.available()),
                    noteOn(site))));
            return (links.isEmpty()
                            ? "This site does not import from other sites; see docs/operate/sites.md.\n"
                            : table.toString() + notes)
                    + (shares.isEmpty() ? "" : "\n" + calls);
        }

        private static String noteOn(SiteShare site) {
            if (site.isDrained()) {
                return "drained";
            }
            if (site.mayLackExport()) {
                return "possibly not exported";
            }
            return site.link()
                    .map(link -> link.state() == SiteLink.State.CURRENT
                            ? "-"
                            : link.state().text())
                    .orElse(site.site().equals(SiteShare.LOCAL) ? "-" : "no link");
        }

        static JsonElement json(List<SiteLink> links, Map<String, List<SiteShare>> shares) {
            JsonArray allLinks = new JsonArray();
            links.forEach(link -> allLinks.add(DiscoveryJsonCodec.toJson(link, Instant.now())));
            JsonObject services = new JsonObject();
            shares.forEach((service, sites) -> {
                JsonArray all = new JsonArray();
                sites.forEach(site -> all.add(DiscoveryJsonCodec.toJson(site)));
                services.add(service, all);
            });
            JsonObject json = new JsonObject();
            json.add("links", allLinks);
            json.add("services", services);
            return json;
        }
    }
}
