package dev.pharos.cli.pharos.services;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.runtime.text.AlignedColumns;
import dev.pharos.runtime.text.TerminalText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Formats the links of a site, and where the calls of its services go. */
public final class SiteFormatter {
    private SiteFormatter() {}

    public static String text(List<SiteLink> links, Map<String, List<SiteShare>> shares) {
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
                site.site().equals(SiteShare.LOCAL) ? "(this one)" : site.site(),
                Math.round(site.share() * 100) + "%",
                Integer.toString(site.available()),
                noteOn(site))));
        return (links.isEmpty()
                        ? "This site imports from no other one; see docs/operate/sites.md.\n"
                        : table.toString() + notes)
                + (shares.isEmpty() ? "" : "\n" + calls);
    }

    private static String noteOn(SiteShare site) {
        if (site.isDrained()) {
            return "drained";
        }
        if (site.mayLackExport()) {
            return "is it exported there?";
        }
        return site.link()
                .map(link -> link.state() == SiteLink.State.CURRENT
                        ? "-"
                        : link.state().text())
                .orElse(site.site().equals(SiteShare.LOCAL) ? "-" : "no link");
    }

    public static JsonElement json(List<SiteLink> links, Map<String, List<SiteShare>> shares) {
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
