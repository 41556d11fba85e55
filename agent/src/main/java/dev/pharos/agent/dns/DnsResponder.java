package dev.pharos.agent.dns;

import com.codahale.metrics.Counter;
import dev.pharos.agent.dns.DnsZone.Answer;
import dev.pharos.agent.dns.DnsZone.Entry;
import dev.pharos.runtime.process.ToolMetrics;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.HINFORecord;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Turns the bytes of a query into those of its response: finds the zone, and applies the rules of DNS for negative
 * answers, EDNS and truncation. It is authoritative only, and responds with REFUSED to other names. Thread-safe;
 * doesn't block.
 */
public final class DnsResponder {
    /** A copy of the registry is confirmed every few seconds. */
    public static final Duration STALE_AFTER = Duration.ofSeconds(15);

    static final int MAX_UDP_BYTES = 4096;

    private static final int CLASSIC_UDP_BYTES = 512;
    private static final int MAX_TCP_BYTES = 65_535;
    private static final int MAX_ALIASES = 4;

    /** A name that is a pointer, the fixed fields, and an IPv4 address. */
    private static final int MIN_RECORD_BYTES = 16;

    private static final int MAX_WAITING_QUESTIONS = 1024;

    private final Semaphore waiting = new Semaphore(MAX_WAITING_QUESTIONS);

    private final List<DnsZone> zones;
    private final DnsOptions options;
    private final InetAddress ownAddress;
    private final Function<String, Counter> responses;

    /** The protocol over which a query arrived. */
    public enum Transport {
        UDP,
        TCP
    }

    /** @param ownAddress the address of the zones' name server */
    public DnsResponder(List<DnsZone> zones, DnsOptions options, InetAddress ownAddress, ToolMetrics metrics) {
        this.zones = zones.stream()
                .sorted(Comparator.comparing(zone -> -zone.origin().labels()))
                .toList();
        this.options = options;
        this.ownAddress = ownAddress;
        this.responses = metrics.counters("dns_responses_total", "DNS responses, by response code.", "rcode");
    }

    /** Returns the response; empty if the message is not a query, to prevent response loops between servers. */
    public CompletableFuture<Optional<byte[]>> respond(byte[] bytes, Transport transport) {
        if (bytes.length < Header.LENGTH || (bytes[2] & 0x80) != 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Message query = parse(bytes);
        Response response = answer(query);
        if (response.loading == null || !waiting.tryAcquire()) {
            return CompletableFuture.completedFuture(encode(response, transport));
        }
        return response.loading.handle((loaded, never) -> {
            waiting.release();
            return encode(answer(query), transport);
        });
    }

    private static Message parse(byte[] bytes) {
        try {
            return new Message(bytes);
        } catch (IOException | RuntimeException malformed) {
            return new Message((bytes[0] & 0xff) << 8 | (bytes[1] & 0xff));
        }
    }

    private Optional<byte[]> encode(Response response, Transport transport) {
        responses.apply(Rcode.string(response.rcode)).inc();
        OPTRecord edns = response.query.getOPT();
        int udpBytes = edns == null
                ? CLASSIC_UDP_BYTES
                : Math.max(CLASSIC_UDP_BYTES, Math.min(MAX_UDP_BYTES, edns.getPayloadSize()));
        return Optional.of(response.encode(transport == Transport.UDP ? udpBytes : MAX_TCP_BYTES, transport));
    }

    private Response answer(Message query) {
        Record question = query.getQuestion();
        if (query.getHeader().getOpcode() != Opcode.QUERY) {
            return new Response(query, Rcode.NOTIMP);
        }
        if (question == null || query.getHeader().getCount(Section.QUESTION) != 1) {
            return new Response(query, Rcode.FORMERR);
        }
        if (query.getOPT() != null && query.getOPT().getVersion() != 0) {
            return new Response(query, Rcode.BADVERS);
        }
        if (question.getDClass() != DClass.IN || question.getType() == Type.AXFR || question.getType() == Type.IXFR) {
            return new Response(query, Rcode.REFUSED);
        }
        Optional<DnsZone> zone = zoneOf(question.getName());
        if (zone.isPresent()) {
            Answer answer = lookUp(zone.get(), question.getName(), question.getType());
            Response response = toResponse(query, answer, zone);
            response.loading = answer.loading();
            return response;
        }
        return zones.stream()
                .filter(each -> question.getType() == Type.PTR)
                .map(each -> each.lookUpReverse(question.getName()))
                .filter(answer -> !answer.entries().isEmpty())
                .findFirst()
                .map(answer -> toResponse(query, answer, Optional.empty()))
                .orElseGet(() -> new Response(query, Rcode.REFUSED));
    }

    private Optional<DnsZone> zoneOf(Name name) {
        for (DnsZone zone : zones) {
            if (name.subdomain(zone.origin())) {
                return Optional.of(zone);
            }
        }
        return Optional.empty();
    }

    private Answer lookUp(DnsZone zone, Name name, int type) {
        if (name.equals(zone.origin()) && (type == Type.SOA || type == Type.NS)) {
            Name server = nameServerOf(zone);
            Entry entry = type == Type.SOA
                    ? Entry.of(soa(zone))
                    : new Entry(
                            new NSRecord(name, DClass.IN, 0, server),
                            List.of(DnsRecords.address(server, 0, ownAddress)));
            return Answer.of(List.of(entry), Duration.ZERO);
        }
        Answer answer = zone.lookUp(name, type);
        if (answer.rcode() == Rcode.NXDOMAIN && name.equals(nameServerOf(zone))) {
            return Answer.ofAddress(name, type, 0, ownAddress);
        }
        if (type == Type.ANY && answer.rcode() == Rcode.NOERROR) {
            Entry entry = Entry.of(new HINFORecord(name, DClass.IN, 0, "RFC8482", ""));
            return new Answer(Rcode.NOERROR, List.of(entry), answer.age(), answer.loading());
        }
        return type == Type.CNAME ? answer : followAliases(answer, type);
    }

    /** Adds the records of aliases that are in these zones, because the resolver of libc doesn't ask again. */
    private Answer followAliases(Answer first, int type) {
        Answer answer = first;
        for (int aliases = 1; aliases <= MAX_ALIASES && answer.entries().size() == aliases; aliases++) {
            if (!(answer.entries().get(aliases - 1).record() instanceof CNAMERecord alias)) {
                break;
            }
            if (answer.entries().stream()
                    .anyMatch(entry -> entry.record().getName().equals(alias.getTarget()))) {
                return new Answer(Rcode.SERVFAIL, List.of(), answer.age());
            }
            Answer next = zoneOf(alias.getTarget())
                    .map(zone -> zone.lookUp(alias.getTarget(), type))
                    .orElse(Answer.of(List.of(), Duration.ZERO));
            answer = new Answer(
                    next.rcode(),
                    Stream.concat(answer.entries().stream(), next.entries().stream())
                            .toList(),
                    Collections.max(List.of(answer.age(), next.age())),
                    next.loading());
        }
        return answer;
    }

    private static Name nameServerOf(DnsZone zone) {
        return DnsRecords.parseName("ns." + zone.origin()).orElse(zone.origin());
    }

    private Record soa(DnsZone zone) {
        long ttl = options.negativeTtl().toSeconds();
        Name mailbox = DnsRecords.parseName("hostmaster." + zone.origin()).orElse(zone.origin());
        long serial = Instant.now().getEpochSecond() & 0xffff_ffffL;
        return new SOARecord(
                zone.origin(), DClass.IN, ttl, nameServerOf(zone), mailbox, serial, 3600, 600, 86_400, ttl);
    }

    /** Answers from an old copy are marked as stale (RFC 8914). They never claim that a name doesn't exist. */
    private Response toResponse(Message query, Answer answer, Optional<DnsZone> zone) {
        boolean isStale = answer.age().compareTo(STALE_AFTER) > 0;
        if (answer.age().equals(DnsZone.NEVER_FILLED)) {
            return new Response(query, Rcode.SERVFAIL)
                    .because(ExtendedErrorCodeOption.NOT_READY, "the registry has not responded yet");
        }
        String staleReason =
                isStale ? "the registry last responded " + answer.age().toSeconds() + " s ago" : "";
        if (isStale && (answer.age().compareTo(options.maxStale()) > 0 || answer.rcode() == Rcode.NXDOMAIN)) {
            return new Response(query, Rcode.SERVFAIL)
                    .because(ExtendedErrorCodeOption.NO_REACHABLE_AUTHORITY, staleReason);
        }
        Response response = new Response(query, answer.rcode());
        response.entries = answer.entries();
        if (answer.rcode() == Rcode.NXDOMAIN
                || (answer.rcode() == Rcode.NOERROR && answer.entries().isEmpty())) {
            response.authority = zone.map(this::soa);
        }
        return isStale ? response.because(ExtendedErrorCodeOption.STALE_ANSWER, staleReason) : response;
    }

    /** A response that is being built. */
    private static final class Response {
        final Message query;
        final int rcode;
        List<Entry> entries = List.of();
        Optional<Record> authority = Optional.empty();
        List<EDNSOption> explanation = List.of();

        /** Completes when there may be a better response; null if there will be none. */
        @Nullable
        CompletableFuture<?> loading;

        Response(Message query, int rcode) {
            this.query = query;
            this.rcode = rcode;
        }

        Response because(int code, String text) {
            explanation = List.of(new ExtendedErrorCodeOption(code, text));
            return this;
        }

        /**
         * Leaves out the additional records first, which isn't truncation (RFC 2181), and then the last answers.
         * dnsjava would drop all records of a type at once.
         */
        byte[] encode(int maxBytes, Transport transport) {
            int fitting = Math.min(entries.size(), maxBytes / MIN_RECORD_BYTES);
            if (fitting == entries.size()) {
                byte[] whole = encode(fitting, true, false);
                byte[] shortest = whole.length <= maxBytes ? whole : encode(fitting, false, false);
                if (shortest.length <= maxBytes) {
                    return shortest;
                }
            }
            // A client that ignores the flag then gets fewer instances, but each with its address.
            boolean isTruncated = transport == Transport.UDP;
            int low = 0;
            while (low < fitting) {
                int middle = (low + fitting + 1) / 2;
                if (encode(middle, true, isTruncated).length <= maxBytes) {
                    low = middle;
                } else {
                    fitting = middle - 1;
                }
            }
            if (low == 0) {
                authority = Optional.empty();
            }
            return encode(low, true, isTruncated);
        }

        private byte[] encode(int count, boolean hasAdditional, boolean isTruncated) {
            Message message = new Message(query.getHeader().getID());
            Header header = message.getHeader();
            header.setFlag(Flags.QR);
            header.setOpcode(query.getHeader().getOpcode());
            header.setRcode(rcode & 0xf);
            setFlag(header, Flags.AA, rcode == Rcode.NOERROR || rcode == Rcode.NXDOMAIN);
            setFlag(header, Flags.RD, query.getHeader().getFlag(Flags.RD));
            setFlag(header, Flags.TC, isTruncated);
            Optional.ofNullable(query.getQuestion())
                    .ifPresent(question -> message.addRecord(question, Section.QUESTION));
            Set<Record> additional = new LinkedHashSet<>();
            for (Entry entry : entries.subList(0, count)) {
                message.addRecord(entry.record(), Section.ANSWER);
                additional.addAll(hasAdditional ? entry.additional() : List.of());
            }
            authority.ifPresent(soa -> message.addRecord(soa, Section.AUTHORITY));
            additional.forEach(record -> message.addRecord(record, Section.ADDITIONAL));
            if (query.getOPT() != null) {
                message.addRecord(new OPTRecord(MAX_UDP_BYTES, rcode >> 4, 0, 0, explanation), Section.ADDITIONAL);
            }
            return message.toWire();
        }

        private static void setFlag(Header header, int flag, boolean isSet) {
            if (isSet) {
                header.setFlag(flag);
            }
        }
    }
}
