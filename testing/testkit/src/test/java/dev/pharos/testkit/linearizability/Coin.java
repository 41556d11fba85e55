package dev.pharos.testkit.linearizability;

import java.util.List;

/** The model of a nondeterministic object: a toss leaves either side up and doesn't return which one. */
final class Coin implements SequentialModel<Coin.Side, Coin.Ask, Coin.Side> {
    enum Side {
        HEADS,
        TAILS,
        NOT_SHOWN
    }

    enum Ask {
        TOSS,
        TURN,
        LOOK
    }

    @Override
    public Side initial() {
        return Side.HEADS;
    }

    @Override
    public List<Side> step(Side state, Ask input, Side output) {
        boolean admitted = output == (input == Ask.LOOK ? state : Side.NOT_SHOWN);
        return admitted ? stepUnknown(state, input) : List.of();
    }

    @Override
    public List<Side> stepUnknown(Side state, Ask input) {
        return switch (input) {
            case TOSS -> List.of(Side.HEADS, Side.TAILS);
            case TURN -> List.of(state == Side.HEADS ? Side.TAILS : Side.HEADS);
            case LOOK -> List.of(state);
        };
    }
}
