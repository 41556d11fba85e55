package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import org.junit.jupiter.api.Test;

class FieldCountTest {
    private static void check(UnknownFieldSet fields) {
        FieldCount.check(fields.toByteString().newInput(), PutRequest.getDescriptor(), 128);
    }

    private static UnknownFieldSet unknownFields(int count) {
        UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
        for (int i = 0; i < count; i++) {
            fields.mergeVarintField(100 + i, 1);
        }
        return fields.build();
    }

    @Test
    void unknown_fields_of_a_newer_client_are_accepted() {
        assertThatCode(() -> check(unknownFields(500))).doesNotThrowAnyException();
    }

    @Test
    void thousands_of_unknown_fields_are_rejected() {
        assertThatThrownBy(() -> check(unknownFields(20_000))).hasMessageContaining("request is too large");
    }

    @Test
    void a_group_does_not_hide_its_fields() {
        UnknownFieldSet.Field group = UnknownFieldSet.Field.newBuilder()
                .addGroup(unknownFields(20_000))
                .build();

        assertThatThrownBy(() ->
                        check(UnknownFieldSet.newBuilder().addField(99, group).build()))
                .hasMessageContaining("request is too large");
    }
}
