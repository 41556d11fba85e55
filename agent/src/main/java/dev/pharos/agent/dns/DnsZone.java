package dev.pharos.agent.dns;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/** The names below one domain. Implementations are thread-safe and don't block. */
public interface DnsZone {
    /** The age of a copy that has never been filled. */
    Duration NEVER_FILLED = Duration.ofDays(365_000);

    Name origin();

    /** Answers a query for a name below the origin, or for the origin itself. */
    Answer lookUp(Name name, int type);

    /** Returns the names of an address that this zone knows, for a PTR query. */
    Answer lookUpReverse(Name name);

    /** A record of an answer, with those that save the client a second query. */
    record Entry(Record record, List<Record> additional) {
        static Entry of(Record record) {
            return new Entry(record, List.of());
        }
    }

    /**
     * What a zone knows about a name.
     *
     * @param entries empty with {@code NOERROR} if the name exists, but has no records of the type
     * @param age how old the data may be
     * @param loading completes when there may be a better answer; null if there will be none
     */
    record Answer(
            int rcode,
            List<Entry> entries,
            Duration age,
            @Nullable CompletableFuture<?> loading) {

        Answer(int rcode, List<Entry> entries, Duration age) {
            this(rcode, entries, age, null);
        }

        static Answer of(List<Entry> entries, Duration age) {
            return new Answer(Rcode.NOERROR, entries, age);
        }

        /** Returns an address that never changes, if it has the type of the query. */
        static Answer ofAddress(Name name, int type, long ttl, InetAddress address) {
            boolean fits = DnsRecords.fits(address, type);
            return of(fits ? List.of(Entry.of(DnsRecords.address(name, ttl, address))) : List.of(), Duration.ZERO);
        }

        Answer withAge(Duration other) {
            return new Answer(rcode, entries, other, loading);
        }

        static Answer noSuchName(Duration age) {
            return new Answer(Rcode.NXDOMAIN, List.of(), age);
        }
    }
}
