package dev.pharos.server.cluster.peer.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.VoteKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StreamCodecTest {
    private static final int MAX_BYTES = 4 << 20;
    private static final Envelope ENVELOPE = new Envelope(2, 1, 3);
    private static final String HEAD = "100118022003";
    private static final String TAIL = "500058006800";
    private static final String ENTRY_8 = "08001003180822" + "0178";
    private static final String ENTRY_9 = "080010031809";

    private static final Append WHOLE = append(2, 7, 6, entry(8, "x"));
    private static final Append NEXT = append(3, 8, 7, entry(9, ""));
    private static final Append COMMIT = append(3, 9, 9);

    private static final String WHOLE_FRAME =
            "02" + "000000000000001f" + "0803" + HEAD + "28023007" + "3a09" + ENTRY_8 + "4006" + TAIL;
    private static final String NEXT_FRAME =
            "01" + "0000000000000001" + "0000000000000006" + ENTRY_9 + "0000000000000007";
    private static final String COMMIT_FRAME = "01" + "0000000000000000" + "0000000000000009";

    private static final RaftMessage VOTE = new VoteResponse(ENVELOPE, VoteKind.ELECTION, Verdict.GRANTED);
    private static final String VOTE_FRAME = "0000000000000014" + "0806" + HEAD + "28003000" + "4000" + TAIL;
    private static final String HEARTBEAT_FRAME =
            "0000000000000014" + "0808" + "100018002000" + "28003000" + "4000" + TAIL;

    @Test
    void consecutive_appends_use_the_compact_encoding() {
        assertThat(written(StreamType.APPEND, WHOLE, NEXT, COMMIT)).isEqualTo(WHOLE_FRAME + NEXT_FRAME + COMMIT_FRAME);
        assertThat(read(StreamType.APPEND, WHOLE_FRAME + NEXT_FRAME + COMMIT_FRAME))
                .containsExactly(WHOLE, NEXT, COMMIT);
    }

    @Test
    void the_first_entries_of_a_term_use_a_whole_message() {
        Append later = new Append(new Envelope(2, 1, 4), new EntryId(3, 9), List.of(), 9);
        assertThat(written(StreamType.APPEND, WHOLE, NEXT, later)).startsWith(WHOLE_FRAME + NEXT_FRAME + "02");
    }

    @Test
    void appends_at_another_index_use_a_whole_message() {
        Append again = append(3, 7, 7, entry(8, "x"));
        assertThat(written(StreamType.APPEND, WHOLE, again)).startsWith(WHOLE_FRAME + "02");
        assertThat(written(StreamType.APPEND, WHOLE, append(2, 8, 7))).startsWith(WHOLE_FRAME + "02");
    }

    @Test
    void a_whole_message_without_entries_sets_the_position_too() {
        Append empty = append(2, 7, 6);
        Append next = append(3, 7, 6, entry(8, "x"));
        String frames = written(StreamType.APPEND, empty, next);
        assertThat(frames).endsWith("01" + "0000000000000001" + "0000000000000009" + ENTRY_8 + "0000000000000006");
        assertThat(read(StreamType.APPEND, frames)).containsExactly(empty, next);
    }

    @Test
    void message_frames_start_with_their_length() {
        assertThat(written(StreamType.MESSAGE, VOTE)).isEqualTo(VOTE_FRAME);
        assertThat(read(StreamType.MESSAGE, VOTE_FRAME + VOTE_FRAME)).containsExactly(VOTE, VOTE);
    }

    @Test
    void keep_alive_frames_are_dropped() {
        assertThat(heartbeat(StreamType.MESSAGE)).isEqualTo(HEARTBEAT_FRAME);
        assertThat(read(StreamType.MESSAGE, HEARTBEAT_FRAME + VOTE_FRAME + "00000000000000020808"))
                .containsExactly(VOTE);
        assertThat(heartbeat(StreamType.APPEND)).isEqualTo("00");
        assertThat(read(StreamType.APPEND, "00" + WHOLE_FRAME + "00" + NEXT_FRAME + "0000"))
                .containsExactly(WHOLE, NEXT);
    }

    @Test
    void unknown_message_types_are_dropped() {
        assertThat(read(StreamType.MESSAGE, "00000000000000020817" + "0000000000000000" + VOTE_FRAME))
                .containsExactly(VOTE);
    }

    @Test
    void frames_can_be_split_anywhere() {
        String appends = WHOLE_FRAME + "00" + NEXT_FRAME + COMMIT_FRAME + WHOLE_FRAME;
        for (int at = 0; at <= appends.length() / 2; at++) {
            assertThat(read(StreamType.APPEND, appends, at))
                    .as("cut at %d", at)
                    .containsExactly(WHOLE, NEXT, COMMIT, WHOLE);
        }
        String messages = VOTE_FRAME + HEARTBEAT_FRAME + VOTE_FRAME;
        for (int at = 0; at <= messages.length() / 2; at++) {
            assertThat(read(StreamType.MESSAGE, messages, at))
                    .as("cut at %d", at)
                    .containsExactly(VOTE, VOTE);
        }
    }

    @Test
    void frames_can_arrive_byte_by_byte() {
        List<RaftMessage> messages = new ArrayList<>();
        FrameDecoder reader = StreamType.APPEND.newDecoder(2, 1, MAX_BYTES, messages::add);
        for (byte single : ByteBufUtil.decodeHexDump(WHOLE_FRAME + NEXT_FRAME + COMMIT_FRAME)) {
            reader.decode(Unpooled.wrappedBuffer(new byte[] {single}));
        }
        assertThat(messages).containsExactly(WHOLE, NEXT, COMMIT);
    }

    @Test
    void large_entries_can_arrive_in_parts() {
        Append large = append(2, 7, 6, entry(8, "y".repeat(3_000_000)));
        ByteBuf frames =
                Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(written(StreamType.APPEND, large, NEXT, large)));
        List<RaftMessage> messages = new ArrayList<>();
        FrameDecoder reader = StreamType.APPEND.newDecoder(2, 1, MAX_BYTES, messages::add);
        while (frames.isReadable()) {
            reader.decode(frames.readSlice(Math.min(10_007, frames.readableBytes())));
        }
        assertThat(messages).containsExactly(large, NEXT, large);
    }

    @Test
    void frames_with_an_excessive_length_are_rejected() {
        for (String frame : List.of("0000000000400001", "8000000000000000", "ffffffffffffffff")) {
            rejects(StreamType.MESSAGE, frame);
            rejects(StreamType.APPEND, "02" + frame);
            rejects(StreamType.APPEND, "01" + frame);
            rejects(StreamType.APPEND, "01" + "0000000000000001" + frame);
        }
    }

    @Test
    void the_number_of_empty_entries_is_limited() {
        rejects(StreamType.APPEND, "01" + "0000000000100000" + "0000000000000000".repeat(1 << 20));
    }

    /** Three thousand buffers of the announced length would need more than ten gigabytes. */
    @Test
    void an_announced_length_allocates_no_memory() {
        List<FrameDecoder> waiting = new ArrayList<>();
        List<RaftMessage> messages = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            FrameDecoder reader = StreamType.MESSAGE.newDecoder(2, 1, MAX_BYTES, messages::add);
            reader.decode(hex("0000000000400000" + "08"));
            waiting.add(reader);
        }
        assertThat(waiting).hasSize(3_000);
        assertThat(messages).isEmpty();
    }

    @Test
    void malformed_frames_are_rejected() {
        rejects(StreamType.APPEND, "03");
        rejects(StreamType.APPEND, "02" + "0000000000000001" + "08");
        rejects(StreamType.MESSAGE, "0000000000000001" + "ff");
    }

    @Test
    void an_append_stream_accepts_other_messages() {
        RaftMessage now = new TimeoutNow(ENVELOPE);
        assertThat(read(StreamType.APPEND, written(StreamType.APPEND, now, WHOLE)))
                .containsExactly(now, WHOLE);
    }

    private static Append append(long term, long index, long commit, Entry... entries) {
        return new Append(ENVELOPE, new EntryId(term, index), List.of(entries), commit);
    }

    private static Entry entry(long index, String data) {
        return new Entry(EntryType.NORMAL, 3, index, Payload.utf8(data));
    }

    private static void rejects(StreamType kind, String frame) {
        assertThatThrownBy(() -> read(kind, frame)).as(frame).isInstanceOf(MalformedRecordException.class);
    }

    private static String written(StreamType kind, RaftMessage... messages) {
        FrameEncoder writer = kind.newEncoder();
        ByteBuf out = Unpooled.buffer();
        for (RaftMessage message : messages) {
            writer.writeMessage(message, out);
        }
        return ByteBufUtil.hexDump(out);
    }

    private static String heartbeat(StreamType kind) {
        ByteBuf out = Unpooled.buffer();
        kind.newEncoder().writeKeepAlive(out);
        return ByteBufUtil.hexDump(out);
    }

    private static List<RaftMessage> read(StreamType kind, String frames) {
        return read(kind, frames, 0);
    }

    private static List<RaftMessage> read(StreamType kind, String frames, int cut) {
        List<RaftMessage> messages = new ArrayList<>();
        FrameDecoder reader = kind.newDecoder(2, 1, MAX_BYTES, messages::add);
        reader.decode(hex(frames.substring(0, 2 * cut)));
        reader.decode(hex(frames.substring(2 * cut)));
        return messages;
    }

    private static ByteBuf hex(String bytes) {
        return Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(bytes));
    }
}
