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
    private static final int KEY = 1;
    private static final int CREATE_REVISION = 2;
    private static final int MOD_REVISION = 3;
    private static final int VERSION = 4;
    private static final int VALUE = 5;
    private static final int LEASE = 6;
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    private final Bytes encoded;
    private final int keyStart;
    private final int keyEnd;
    private final int valueStart;
    private final int valueEnd;
    private final Metadata metadata;

    private EncodedKeyValue(Bytes encoded, int keyStart, int keyEnd, int valueStart, int valueEnd, Metadata metadata) {
        this.encoded = encoded;
        this.keyStart = keyStart;
        this.keyEnd = keyEnd;
        this.valueStart = valueStart;
        this.valueEnd = valueEnd;
        this.metadata = metadata;
    }

    /** Create revision, mod revision and version of a key, and the lease that it is attached to (0 for none). */
    public record Metadata(long createRevision, long modRevision, long version, long lease) {
        static final Metadata TOMBSTONE = new Metadata(0, 0, 0, 0);
    }

    public static EncodedKeyValue of(Bytes key, Bytes value, Metadata metadata) {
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
                keySize - key.length(),
                keySize,
                valueEnd - value.length(),
                valueEnd,
                metadata);
    }

    public static EncodedKeyValue tombstone(Bytes key) {
        return of(key, Bytes.EMPTY, Metadata.TOMBSTONE);
    }

    /**
     * Wraps the given bytes without a copy and parses the positions of the fields. Skips unknown ones.
     *
     * @throws IllegalArgumentException if the bytes are not a valid {@code KeyValue}
     */
    public static EncodedKeyValue decode(Bytes encoded) {
        CodedInputStream in = encoded.toByteString().newCodedInput();
        int keyStart = 0;
        int keyLength = 0;
        int valueStart = 0;
        int valueLength = 0;
        long createRevision = 0;
        long modRevision = 0;
        long version = 0;
        long lease = 0;
        try {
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
        } catch (IOException malformed) {
            throw new IllegalArgumentException("malformed KeyValue: " + malformed.getMessage(), malformed);
        }
        Metadata metadata = new Metadata(createRevision, modRevision, version, lease);
        return new EncodedKeyValue(
                encoded, keyStart, keyStart + keyLength, valueStart, valueStart + valueLength, metadata);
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
        return encoded.slice(keyStart, keyEnd);
    }

    public Bytes value() {
        return encoded.slice(valueStart, valueEnd);
    }

    public long createRevision() {
        return metadata.createRevision();
    }

    public long modRevision() {
        return metadata.modRevision();
    }

    public long version() {
        return metadata.version();
    }

    public long lease() {
        return metadata.lease();
    }

    /** Returns the pair without its value, as responses to keys-only requests contain it. */
    public EncodedKeyValue withoutValue() {
        return of(key(), Bytes.EMPTY, metadata);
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
        return key() + "=" + value() + " create=" + metadata.createRevision() + " mod=" + metadata.modRevision()
                + " version=" + metadata.version() + " lease=" + metadata.lease();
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
}
