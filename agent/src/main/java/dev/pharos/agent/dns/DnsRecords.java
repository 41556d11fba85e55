package dev.pharos.agent.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.formats.registry.ServiceInstance;
import io.netty.util.NetUtil;
import java.io.ByteArrayOutputStream;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Converts between strings and the names and records of DNS. */
public final class DnsRecords {
    private static final int MAX_STRING_BYTES = 255;
    private static final int MAX_SRV_WEIGHT = 65_535;

    private DnsRecords() {}

    /** Parses an absolute name, with or without its last dot; empty if it is invalid. */
    public static Optional<Name> parseName(String text) {
        try {
            return Optional.of(Name.fromString(text, Name.root));
        } catch (TextParseException invalid) {
            return Optional.empty();
        }
    }

    /** Returns the labels in front of an origin, in lower case. */
    static List<String> labelsBefore(Name name, Name origin) {
        List<String> labels = spelledLabelsBefore(name, origin);
        labels.replaceAll(label -> label.toLowerCase(Locale.ROOT));
        return labels;
    }

    /** Returns the labels in front of an origin, as the query spells them. */
    static List<String> spelledLabelsBefore(Name name, Name origin) {
        List<String> labels = new ArrayList<>();
        for (int i = 0; i < name.labels() - origin.labels(); i++) {
            byte[] label = name.getLabel(i);
            labels.add(new String(label, 1, label.length - 1, UTF_8));
        }
        return labels;
    }

    /** Parses an IP address without asking DNS; empty for a host name. */
    static Optional<InetAddress> parseAddress(String host) {
        return Optional.ofNullable(NetUtil.createByteArrayFromIpAddressString(host))
                .flatMap(DnsRecords::toAddress);
    }

    static Optional<InetAddress> toAddress(byte[] bytes) {
        try {
            return Optional.of(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException wrongLength) {
            return Optional.empty();
        }
    }

    /** Returns the address of a name below {@code in-addr.arpa} or {@code ip6.arpa}; empty for other names. */
    static Optional<InetAddress> parseReverse(Name name) {
        try {
            return Optional.of(ReverseMap.fromName(name))
                    .filter(address -> ReverseMap.fromAddress(address).equals(name));
        } catch (UnknownHostException | IllegalArgumentException other) {
            return Optional.empty();
        }
    }

    static boolean fits(InetAddress address, int type) {
        return type == Type.A ? address instanceof Inet4Address : type == Type.AAAA && address instanceof Inet6Address;
    }

    static Record address(Name name, long ttl, InetAddress address) {
        return address instanceof Inet4Address
                ? new ARecord(name, DClass.IN, ttl, address)
                : new AAAARecord(name, DClass.IN, ttl, address);
    }

    /** Fits the weight into the 16 bits of an SRV record. Never 0, which clients would hardly ever choose. */
    static int srvWeightOf(ServiceInstance instance) {
        return (int) Math.max(1, Math.min(MAX_SRV_WEIGHT, Math.round(instance.effectiveWeight())));
    }

    /** Creates a TXT record. A value that is too long for one character-string continues in the next. */
    static Record text(Name name, long ttl, List<String> texts) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        for (String text : texts) {
            byte[] bytes = text.getBytes(UTF_8);
            for (int at = 0; at < bytes.length && data.size() < 16 * MAX_STRING_BYTES; at += MAX_STRING_BYTES) {
                int length = Math.min(MAX_STRING_BYTES, bytes.length - at);
                data.write(length);
                data.write(bytes, at, length);
            }
        }
        return Record.newRecord(name, Type.TXT, DClass.IN, ttl, data.toByteArray());
    }
}
