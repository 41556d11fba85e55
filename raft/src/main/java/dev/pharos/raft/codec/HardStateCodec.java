package dev.pharos.raft.codec;

import dev.pharos.raft.model.HardState;

/** Encodes and decodes {@code raftpb.HardState}. */
public final class HardStateCodec {
    private static final int TERM = 1;
    private static final int VOTE = 2;
    private static final int COMMIT = 3;

    /** Only an entry has this field. In the log, a damaged record type can make an entry look like a hard state. */
    private static final int ENTRY_DATA = 4;

    private HardStateCodec() {}

    public static int size(HardState state) {
        return ProtoWriter.fieldSize(state.term())
                + ProtoWriter.fieldSize(state.vote())
                + ProtoWriter.fieldSize(state.commit());
    }

    public static void write(HardState state, ProtoWriter out) {
        out.uint64(TERM, state.term());
        out.uint64(VOTE, state.vote());
        out.uint64(COMMIT, state.commit());
    }

    public static HardState read(ProtoReader in) {
        long term = 0;
        long vote = 0;
        long commit = 0;
        while (in.next()) {
            switch (in.field()) {
                case TERM -> term = in.uint64();
                case VOTE -> vote = in.uint64();
                case COMMIT -> commit = in.uint64();
                case ENTRY_DATA -> throw new MalformedRecordException("a hard state record contains entry data");
                default -> in.skip();
            }
        }
        return new HardState(term, vote, commit);
    }
}
