package dev.pharos.kvstore.model;

import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;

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
        public static final Metadata TOMBSTONE = new Metadata(0, 0, 0, 0);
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
}
