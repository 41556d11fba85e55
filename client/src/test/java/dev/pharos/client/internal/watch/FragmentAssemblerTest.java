package dev.pharos.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.internal.watch.StreamWatch.FragmentAssembler;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FragmentAssemblerTest {
    private final FragmentAssembler assembler = new FragmentAssembler();

    /** Creates a response with events of these revisions. */
    private static WatchResponse part(boolean isFragment, long... revisions) {
        return WatchResponse.newBuilder()
                .setFragment(isFragment)
                .addAllEvents(Arrays.stream(revisions)
                        .mapToObj(revision -> Event.newBuilder()
                                .setKv(KeyValue.newBuilder().setModRevision(revision))
                                .build())
                        .toList())
                .build();
    }

    private List<Long> joined(WatchResponse part) {
        return assembler.join(part).getEventsList().stream()
                .map(event -> event.getKv().getModRevision())
                .toList();
    }

    @Test
    void a_response_without_fragments_is_unchanged() {
        WatchResponse whole = part(false, 1, 2, 2);
        assertThat(assembler.join(whole)).isSameAs(whole);
    }

    @Test
    void a_revision_is_returned_when_it_is_complete() {
        assertThat(joined(part(true, 1, 2, 2))).containsExactly(1L);
        assertThat(joined(part(true, 2, 2))).isEmpty();
        assertThat(assembler.bufferedBytes()).isPositive();
        assertThat(joined(part(true, 2, 3, 4))).containsExactly(2L, 2L, 2L, 2L, 2L, 3L);
        assertThat(joined(part(false, 4, 5))).containsExactly(4L, 4L, 5L);
        assertThat(assembler.isEmpty()).isTrue();
        assertThat(assembler.bufferedBytes()).isZero();
    }

    @Test
    void the_complete_revisions_of_a_fragment_do_not_count_as_buffered() {
        WatchResponse part = part(true, 1, 2, 3, 4);
        joined(part);
        assertThat(assembler.bufferedBytes()).isEqualTo(part.getEvents(3).getSerializedSize());
    }

    @Test
    void a_fragment_can_end_between_two_revisions() {
        assertThat(joined(part(true, 1, 1))).isEmpty();
        assertThat(joined(part(true, 2))).containsExactly(1L, 1L);
        assertThat(joined(part(false, 3))).containsExactly(2L, 3L);
    }
}
