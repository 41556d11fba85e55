package dev.pharos.server.api.console.page;

import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.diagnostics.ClusterMonitor;
import dev.pharos.server.diagnostics.ClusterSnapshot;
import dev.pharos.server.diagnostics.KeyText;
import dev.pharos.server.diagnostics.ServiceJournal;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One request for a page: its parameters, the point in time that it shows, and the sources of its data. It also counts
 * the size of the response, since keys and values can be megabytes long. Not thread-safe.
 */
final class PageRequest {
    private static final int MAX_RESPONSE_CHARS = 1 << 20;
    private static final int EXCERPT_BYTES = 200;

    /** The text, and its copies in the rendered JSON. */
    private static final long BYTES_PER_RESPONSE_CHAR = 6;

    private final PageRenderer.Sources sources;
    private final Map<String, String> parameters;
    private final Viewer viewer;
    private final Account memory;
    private final Duration timeLimit;
    private final KeyReader keys;
    private final long nowMillis = System.currentTimeMillis();
    private final boolean isPast;
    private long responseChars;

    /** @throws PageException if the parameters name a moment that can't be shown */
    PageRequest(
            PageRenderer.Sources sources,
            Map<String, String> parameters,
            Viewer viewer,
            Account memory,
            Duration timeLimit) {
        this.memory = memory;
        this.sources = sources;
        this.parameters = parameters;
        this.viewer = viewer;
        this.timeLimit = timeLimit;
        this.isPast = parameters.containsKey("revision") || parameters.containsKey("time");
        OptionalLong wanted = parameters.containsKey("revision") ? number("revision") : revisionAtTime();
        ReadView view = sources.member().store().view();
        long revision = wanted.orElse(view.revision());
        if (revision > view.revision() || revision < 1) {
            throw new PageException(
                    404, "revision " + revision + " does not exist; this member is at revision " + view.revision());
        }
        if (revision < view.compactRevision()) {
            throw new PageException(
                    410,
                    "revision " + revision + " has been compacted; the oldest revision is " + view.compactRevision());
        }
        this.keys = new KeyReader(view, revision, viewer, timeLimit);
    }

    /** Returns the same request with the newest keys, and with a new time limit. */
    PageRequest renewed() {
        return new PageRequest(sources, parameters, viewer, memory, timeLimit);
    }

    private OptionalLong revisionAtTime() {
        if (!parameters.containsKey("time")) {
            return OptionalLong.empty();
        }
        OptionalLong revision = sources.cluster().timeline().revisionAt(requestedTime());
        if (revision.isEmpty()) {
            throw new PageException(
                    410,
                    "this member has no record of a revision as early as " + text("time")
                            + "; specify a later time or a revision");
        }
        if (parameters.containsKey("exact")
                && !sources.cluster().timeline().isRevisionKnownAt(requestedTime(), nowMillis)) {
            throw new PageException(
                    410,
                    "this member was down or disconnected at " + text("time")
                            + "; use another member in --endpoints, or specify a revision");
        }
        return revision;
    }

    private long requestedTime() {
        try {
            return OffsetDateTime.parse(text("time")).toInstant().toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException malformed) {
            throw new PageException(400, "invalid time \"" + text("time") + "\": use the format 2026-12-25T12:03:00Z");
        }
    }

    /** Returns a parameter; empty if it is missing. */
    String text(String name) {
        if (!PageRenderer.PARAMETERS.contains(name) && !name.equals(PageRenderer.BODY)) {
            throw new IllegalArgumentException(name + " is not in PageRenderer.PARAMETERS, so it would never arrive");
        }
        return parameters.getOrDefault(name, "");
    }

    Bytes key(String name) {
        return KeyText.decode(text(name));
    }

    OptionalLong number(String name) {
        try {
            return text(name).isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text(name)));
        } catch (NumberFormatException malformed) {
            throw new PageException(400, name + " must be an integer, not \"" + text(name) + "\"");
        }
    }

    PageRenderer.Sources sources() {
        return sources;
    }

    MemberContext member() {
        return sources.member();
    }

    ClusterMonitor monitor() {
        return sources.cluster();
    }

    ServiceJournal journal() {
        return sources.events().journal();
    }

    Viewer viewer() {
        return viewer;
    }

    KeyReader keys() {
        return keys;
    }

    boolean isPast() {
        return isPast;
    }

    /** Returns the moment of the page, in milliseconds since 1970; empty if the time of its revision is unknown. */
    OptionalLong moment() {
        if (!isPast) {
            return OptionalLong.of(nowMillis);
        }
        return parameters.containsKey("revision") ? timeOf(keys.revision()) : OptionalLong.of(requestedTime());
    }

    OptionalLong timeOf(long revision) {
        return sources.cluster().timeline().timeOf(revision, nowMillis);
    }

    /** Returns whether a revision is known to be at most this much older than the page's moment. */
    boolean isRecent(long revision, Duration age) {
        return timeOf(revision).orElse(Long.MIN_VALUE) >= moment().orElse(Long.MAX_VALUE) - age.toMillis();
    }

    /** Adds to the JSON of each lease when it expires, which is only known for the present. */
    void addExpiries(List<Map.Entry<Long, JsonBuilder>> leasesWithJson) throws InterruptedException {
        if (!isPast) {
            sources.leases().addTo(leasesWithJson);
        }
    }

    /** Returns the changes of the cluster up to the page's moment, oldest first; none before this member started. */
    List<ClusterSnapshot> clusterHistory() {
        return sources.cluster().snapshotsUntil(moment().orElse(0));
    }

    /** Returns the state of the cluster at the page's moment, if this member remembers it. */
    Optional<ClusterSnapshot> cluster() {
        return isPast
                ? clusterHistory().stream().reduce((earlier, later) -> later)
                : Optional.of(sources.cluster().current());
    }

    /** Returns a key as a string for the response. */
    String show(Bytes key) {
        return counted(KeyText.encode(key));
    }

    /** Returns the beginning of a value as a string for the response. */
    String excerpt(Bytes value) {
        return counted(shorten(value));
    }

    static String shorten(Bytes value) {
        return value.length() <= EXCERPT_BYTES
                ? value.toUtf8()
                : value.slice(0, EXCERPT_BYTES).toUtf8() + "...";
    }

    /** Counts a string that becomes part of the response. */
    String counted(String text) {
        responseChars += text.length();
        hold(BYTES_PER_RESPONSE_CHAR * text.length());
        return text;
    }

    /**
     * Charges the viewer for something that the page keeps until it is rendered. Call it before decoding.
     *
     * @throws PageException if the viewer's share has no room
     */
    void hold(long bytes) {
        if (!tryHold(bytes)) {
            throw new PageException(503, "not enough memory to render this page; try again, or use the command line");
        }
    }

    boolean tryHold(long bytes) {
        return memory.tryCharge(bytes);
    }

    /** Whether the response has reached its size limit, so that its lists must be truncated. */
    boolean isFull() {
        return responseChars > MAX_RESPONSE_CHARS;
    }
}
