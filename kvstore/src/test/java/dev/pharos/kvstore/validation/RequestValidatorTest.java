package dev.pharos.kvstore.validation;

import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RangeQuery.Filter;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestValidatorTest {
    @Test
    void a_key_is_required_even_with_a_range_end() {
        assertThat(rejection(() -> RequestValidator.validateRange(range("", "b"))))
                .contains(EtcdError.EMPTY_KEY);
        assertThat(rejection(() -> RequestValidator.validatePut(put("", "v")))).contains(EtcdError.EMPTY_KEY);
        assertThat(rejection(() -> RequestValidator.validateDeleteRange(delete("", "\0"))))
                .contains(EtcdError.EMPTY_KEY);
    }

    @Test
    void streamed_ranges_support_no_filters_and_only_key_order() {
        RangeRequest.Builder all = range("a", "z").toBuilder();

        assertThat(rejection(() -> RequestValidator.validateRangeStream(all.build())))
                .isEmpty();
        assertThat(rejection(() -> RequestValidator.validateRangeStream(
                        all.clone().setSortOrder(SortOrder.DESCEND).build())))
                .contains(EtcdError.STREAM_SORT_NOT_SUPPORTED);
        assertThat(rejection(() -> RequestValidator.validateRangeStream(
                        all.clone().setSortOrder(SortOrder.ASCEND).build())))
                .isEmpty();
        RangeRequest.Builder byRevision = all.clone().setSortTarget(SortTarget.MOD);
        assertThat(rejection(() -> RequestValidator.validateRangeStream(byRevision.build())))
                .isEmpty();
        assertThat(rejection(() -> RequestValidator.validateRangeStream(
                        byRevision.setSortOrder(SortOrder.ASCEND).build())))
                .contains(EtcdError.STREAM_SORT_NOT_SUPPORTED);
        assertThat(rejection(() -> RequestValidator.validateRangeStream(
                        all.clone().setMinModRevision(1).build())))
                .contains(EtcdError.STREAM_FILTER_NOT_SUPPORTED);
    }

    @Test
    void all_fields_of_a_range_request_are_converted() {
        RangeQuery query = RangeQueryMapper.of(range("a", "z").toBuilder()
                .setRevision(7)
                .setLimit(3)
                .setSortOrder(SortOrder.DESCEND)
                .setSortTarget(SortTarget.CREATE)
                .setMinModRevision(1)
                .setMaxModRevision(2)
                .setMinCreateRevision(3)
                .setMaxCreateRevision(4)
                .setKeysOnly(true)
                .build());

        assertThat(query.revision()).isEqualTo(7);
        assertThat(query.limit()).isEqualTo(3);
        assertThat(query.sort())
                .isEqualTo(new RangeQuery.Sort(RangeQuery.SortOrder.DESCEND, RangeQuery.SortTarget.CREATE));
        assertThat(query.filter()).isEqualTo(new Filter(1, 2, 3, 4));
        assertThat(query.content()).isEqualTo(Content.KEYS_ONLY);
    }

    @Test
    void sort_orders_and_targets_are_converted() {
        for (int order = 0; order < RangeQuery.SortOrder.values().length; order++) {
            for (int target = 0; target < RangeQuery.SortTarget.values().length; target++) {
                RangeQuery.Sort sort = RangeQueryMapper.of(range("a").toBuilder()
                                .setSortOrderValue(order)
                                .setSortTargetValue(target)
                                .build())
                        .sort();

                assertThat(SortOrder.forNumber(order)).hasToString(sort.order().name());
                assertThat(SortTarget.forNumber(target))
                        .hasToString(sort.target().name());
            }
        }
    }

    @Test
    void count_only_takes_precedence_over_keys_only() {
        assertThat(RangeQueryMapper.of(range("a").toBuilder()
                                .setKeysOnly(true)
                                .setCountOnly(true)
                                .build())
                        .content())
                .isEqualTo(Content.COUNT_ONLY);
    }

    private static Optional<EtcdError> rejection(Runnable check) {
        try {
            check.run();
            return Optional.empty();
        } catch (RequestRejectedException rejectedException) {
            return Optional.of(rejectedException.error());
        }
    }
}
