package dev.pharos.kvstore.alarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.alarm.AlarmStore.AlarmPersistence;
import dev.pharos.kvstore.model.RequestRejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AlarmStoreTest {
    private static final Alarm FULL = new Alarm(1, Kind.NOSPACE);

    private final List<String> rows = new ArrayList<>();
    private final AlarmStore book = new AlarmStore(Set.of(), new AlarmPersistence() {
        @Override
        public void save(Alarm alarm) {
            rows.add("raised " + alarm.kind());
        }

        @Override
        public void delete(Alarm alarm) {
            rows.add("cleared " + alarm.kind());
        }
    });

    @Test
    void an_active_alarm_is_not_stored_again() {
        book.raise(FULL);
        book.raise(FULL);

        assertThat(book.active()).containsExactly(FULL);
        assertThat(rows).containsExactly("raised NOSPACE");
    }

    @Test
    void clearing_returns_whether_the_alarm_was_active() {
        book.raise(FULL);

        assertThat(book.clear(new Alarm(2, Kind.NOSPACE))).isFalse();
        assertThat(book.clear(FULL)).isTrue();
        assertThat(book.clear(FULL)).isFalse();
        assertThat(rows).containsExactly("raised NOSPACE", "cleared NOSPACE");
    }

    @Test
    void an_alarm_of_one_member_is_sufficient() {
        book.raise(FULL);
        book.raise(new Alarm(2, Kind.NOSPACE));
        book.clear(FULL);

        assertThat(book.isActive(Kind.NOSPACE)).isTrue();
        assertThat(book.isActive(Kind.CORRUPT)).isFalse();
    }

    @Test
    void the_number_of_alarms_is_limited() {
        for (int member = 0; member < 1_000; member++) {
            book.raise(new Alarm(member, Kind.CORRUPT));
        }
        book.raise(new Alarm(0, Kind.CORRUPT));
        assertThatThrownBy(() -> book.raise(FULL)).isInstanceOf(RequestRejectedException.class);
        assertThat(book.active()).hasSize(1_000);

        book.clear(new Alarm(5, Kind.CORRUPT));
        book.raise(FULL);
        assertThat(book.isActive(Kind.NOSPACE)).isTrue();
    }
}
