package dev.pharos.kvstore.model;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * An immutable key-value pair in the encoding of {@code mvccpb.KeyValue}. The bytes are encoded once, when the change
 * is applied, and are used unchanged in storage, responses and watch events. They are identical to those that etcd
 * writes.
 *
 * <p>The tombstone of a deleted key contains only the key.
 */
public final class EncodedKeyValue {
    private final Bytes encoded;
    private final KeyValueLayout fields;

    EncodedKeyValue(Bytes encoded, KeyValueLayout fields) {
        this.encoded = encoded;
        this.fields = fields;
    }

    /** Create revision, mod revision and version of a key, and the lease that it is attached to (0 for none). */
    public record Metadata(long createRevision, long modRevision, long version, long lease) {
        static final Metadata TOMBSTONE = new Metadata(0, 0, 0, 0);
    }

    public static EncodedKeyValue of(Bytes key, Bytes value, Metadata metadata) {
        return KeyValueLayout.encode(key, value, metadata);
    }

    public static EncodedKeyValue tombstone(Bytes key) {
        return of(key, Bytes.EMPTY, Metadata.TOMBSTONE);
    }

    /**
     * Wraps the given bytes without a copy and parses the positions of the fields.
     *
     * @throws IllegalArgumentException if the bytes are not a valid {@code KeyValue}
     */
    public static EncodedKeyValue decode(Bytes encoded) {
        return new EncodedKeyValue(encoded, KeyValueLayout.decode(encoded));
    }

    /** Returns how many bytes a pair takes in a response: tag, length and the encoded pair. */
    public static long sizeInResponse(int encodedBytes) {
        int lengthBits = Integer.SIZE - Integer.numberOfLeadingZeros(encodedBytes | 1);
        return 1L + (lengthBits + 6) / 7 + encodedBytes;
    }

    public Bytes encoded() {
        return encoded;
    }

    /** Returns the pair as protobuf's object, which costs a copy. */
    public KeyValue toMessage() {
        return KeyValue.newBuilder()
                .setKey(key().toByteString())
                .setValue(value().toByteString())
                .setCreateRevision(createRevision())
                .setModRevision(modRevision())
                .setVersion(version())
                .setLease(lease())
                .build();
    }

    public Bytes key() {
        return encoded.slice(fields.keyStart(), fields.keyStart() + fields.keyLength());
    }

    public Bytes value() {
        return encoded.slice(fields.valueStart(), fields.valueStart() + fields.valueLength());
    }

    public long createRevision() {
        return fields.metadata().createRevision();
    }

    public long modRevision() {
        return fields.metadata().modRevision();
    }

    public long version() {
        return fields.metadata().version();
    }

    public long lease() {
        return fields.metadata().lease();
    }

    /** Returns the pair without its value, as responses to keys-only requests contain it. */
    public EncodedKeyValue withoutValue() {
        return of(key(), Bytes.EMPTY, fields.metadata());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EncodedKeyValue that && encoded.equals(that.encoded);
    }

    @Override
    public int hashCode() {
        return encoded.hashCode();
    }

    @Override
    public String toString() {
        Metadata metadata = fields.metadata();
        return key() + "=" + value() + " create=" + metadata.createRevision() + " mod=" + metadata.modRevision()
                + " version=" + metadata.version() + " lease=" + metadata.lease();
    }

    /** The positions of the fields in an encoded {@code mvccpb.KeyValue}, and the values of its numeric fields. */
    private record KeyValueLayout(int keyStart, int keyLength, int valueStart, int valueLength, Metadata metadata) {
        private static final int KEY = 1;
        private static final int CREATE_REVISION = 2;
        private static final int MOD_REVISION = 3;
        private static final int VERSION = 4;
        private static final int VALUE = 5;
        private static final int LEASE = 6;
        private static final int VARINT = 0;
        private static final int LENGTH_DELIMITED = 2;

        static EncodedKeyValue encode(Bytes key, Bytes value, Metadata metadata) {
            int numbers = numberSize(CREATE_REVISION, metadata.createRevision())
                    + numberSize(MOD_REVISION, metadata.modRevision())
                    + numberSize(VERSION, metadata.version());
            int keySize = bytesSize(KEY, key);
            int valueSize = bytesSize(VALUE, value);
            byte[] encoded = new byte[keySize + numbers + valueSize + numberSize(LEASE, metadata.lease())];
            CodedOutputStream out = CodedOutputStream.newInstance(encoded);
            try {
                writeBytes(out, KEY, key);
                writeNumber(out, CREATE_REVISION, metadata.createRevision());
                writeNumber(out, MOD_REVISION, metadata.modRevision());
                writeNumber(out, VERSION, metadata.version());
                writeBytes(out, VALUE, value);
                writeNumber(out, LEASE, metadata.lease());
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            int valueEnd = keySize + numbers + valueSize;
            return new EncodedKeyValue(
                    Bytes.wrapUnsafe(encoded),
                    new KeyValueLayout(
                            keySize - key.length(), key.length(), valueEnd - value.length(), value.length(), metadata));
        }

        private static int bytesSize(int field, Bytes bytes) {
            return bytes.isEmpty()
                    ? 0
                    : CodedOutputStream.computeTagSize(field)
                            + CodedOutputStream.computeUInt32SizeNoTag(bytes.length())
                            + bytes.length();
        }

        private static int numberSize(int field, long number) {
            return number == 0 ? 0 : CodedOutputStream.computeInt64Size(field, number);
        }

        private static void writeNumber(CodedOutputStream out, int field, long number) throws IOException {
            if (number != 0) {
                out.writeInt64(field, number);
            }
        }

        private static void writeBytes(CodedOutputStream out, int field, Bytes bytes) throws IOException {
            if (!bytes.isEmpty()) {
                out.writeBytes(field, bytes.toByteString());
            }
        }

        static KeyValueLayout decode(Bytes encoded) {
            try {
                return new Scan(encoded).run();
            } catch (IOException malformed) {
                throw new IllegalArgumentException("not a KeyValue: " + malformed.getMessage(), malformed);
            }
        }

        /** Parses the encoding in one pass and skips unknown fields. */
        private static final class Scan {
            private final CodedInputStream in;
            private int keyStart;
            private int keyLength;
            private int valueStart;
            private int valueLength;
            private long createRevision;
            private long modRevision;
            private long version;
            private long lease;

            Scan(Bytes encoded) {
                this.in = encoded.toByteString().newCodedInput();
            }

            KeyValueLayout run() throws IOException {
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                    switch (tag) {
                        case KEY << 3 | LENGTH_DELIMITED -> {
                            keyLength = in.readRawVarint32();
                            keyStart = in.getTotalBytesRead();
                            in.skipRawBytes(keyLength);
                        }
                        case VALUE << 3 | LENGTH_DELIMITED -> {
                            valueLength = in.readRawVarint32();
                            valueStart = in.getTotalBytesRead();
                            in.skipRawBytes(valueLength);
                        }
                        case CREATE_REVISION << 3 | VARINT -> createRevision = in.readInt64();
                        case MOD_REVISION << 3 | VARINT -> modRevision = in.readInt64();
                        case VERSION << 3 | VARINT -> version = in.readInt64();
                        case LEASE << 3 | VARINT -> lease = in.readInt64();
                        default -> in.skipField(tag);
                    }
                }
                return new KeyValueLayout(
                        keyStart,
                        keyLength,
                        valueStart,
                        valueLength,
                        new Metadata(createRevision, modRevision, version, lease));
            }
        }
    }
}
