package dev.pharos.kvstore.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.wire.value.Bytes;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EncodedKeyValueEncodingTest {
    private final Random random = new Random(7);

    @Test
    void pairs_have_the_same_encoding_as_in_protobuf() {
        for (int i = 0; i < 5_000; i++) {
            var message = randomPair();
            EncodedKeyValue pair = EncodedKeyValue.of(
                    Bytes.fromByteString(message.getKey()), Bytes.fromByteString(message.getValue()), facts(message));

            assertThat(pair.encoded().toByteString()).isEqualTo(message.toByteString());
            assertSame(pair, message);
        }
    }

    @Test
    void pairs_encoded_by_protobuf_are_decoded_correctly() {
        for (int i = 0; i < 5_000; i++) {
            var message = randomPair();

            assertSame(EncodedKeyValue.decode(Bytes.fromByteString(message.toByteString())), message);
        }
    }

    @Test
    void unknown_fields_are_skipped_and_preserved() {
        var later = randomPair().toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                99,
                                UnknownFieldSet.Field.newBuilder()
                                        .addVarint(5)
                                        .addLengthDelimited(ByteString.copyFromUtf8("new"))
                                        .build())
                        .build())
                .build();

        EncodedKeyValue pair = EncodedKeyValue.decode(Bytes.fromByteString(later.toByteString()));

        assertSame(pair, later);
        assertThat(pair.encoded().toByteString()).isEqualTo(later.toByteString());
    }

    @Test
    void a_tombstone_contains_only_the_key() {
        Bytes key = Bytes.fromUtf8("gone");

        assertThat(EncodedKeyValue.tombstone(key).encoded().toByteString())
                .isEqualTo(dev.pharos.wire.proto.mvccpb.KeyValue.newBuilder()
                        .setKey(key.toByteString())
                        .build()
                        .toByteString());
    }

    @Test
    void a_pair_without_its_value_keeps_its_metadata() {
        EncodedKeyValue pair = EncodedKeyValue.of(Bytes.fromUtf8("k"), Bytes.fromUtf8("v"), new Metadata(2, 5, 3, 7));

        assertThat(pair.withoutValue())
                .isEqualTo(EncodedKeyValue.of(Bytes.fromUtf8("k"), Bytes.EMPTY, new Metadata(2, 5, 3, 7)));
    }

    @Test
    void a_truncated_pair_is_rejected() {
        Bytes whole = EncodedKeyValue.of(Bytes.fromUtf8("key"), Bytes.fromUtf8("value"), new Metadata(300, 300, 1, 0))
                .encoded();
        int rejected = 0;
        for (int length = 0; length < whole.length(); length++) {
            Bytes cut = whole.slice(0, length);
            try {
                EncodedKeyValue.decode(cut);
            } catch (IllegalArgumentException expected) {
                rejected++;
            }
        }

        assertThat(rejected).isGreaterThanOrEqualTo(whole.length() - 6);
        assertThatThrownBy(() -> EncodedKeyValue.decode(Bytes.fromHex("0affffffff0f")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static void assertSame(EncodedKeyValue pair, dev.pharos.wire.proto.mvccpb.KeyValue message) {
        assertThat(pair.key().toByteString()).isEqualTo(message.getKey());
        assertThat(pair.value().toByteString()).isEqualTo(message.getValue());
        assertThat(pair.createRevision()).isEqualTo(message.getCreateRevision());
        assertThat(pair.modRevision()).isEqualTo(message.getModRevision());
        assertThat(pair.version()).isEqualTo(message.getVersion());
        assertThat(pair.lease()).isEqualTo(message.getLease());
    }

    private static Metadata facts(dev.pharos.wire.proto.mvccpb.KeyValue message) {
        return new Metadata(
                message.getCreateRevision(), message.getModRevision(), message.getVersion(), message.getLease());
    }

    private dev.pharos.wire.proto.mvccpb.KeyValue randomPair() {
        return dev.pharos.wire.proto.mvccpb.KeyValue.newBuilder()
                .setKey(bytes(random.nextInt(3) * 70))
                .setValue(bytes(random.nextInt(3) * 9_000))
                .setCreateRevision(number())
                .setModRevision(number())
                .setVersion(number())
                .setLease(number())
                .build();
    }

    private ByteString bytes(int length) {
        byte[] bytes = new byte[length == 0 ? random.nextInt(3) : length + random.nextInt(130)];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private long number() {
        return random.nextInt(4) == 0 ? 0 : random.nextLong() >> random.nextInt(64);
    }
}
