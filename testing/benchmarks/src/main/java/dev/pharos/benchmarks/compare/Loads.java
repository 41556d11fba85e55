package dev.pharos.benchmarks.compare;

import java.util.List;

/** All loads, in groups that each have a folder of their own. The loads of a group run in this order. */
final class Loads {
    /** Begin with an empty folder. Each load leaves its data to the next one. */
    static final List<Load> SMALL = List.of(
            new Load("cold", PutLoads::cold),
            new Load("warm-up", PutLoads::warmUp),
            new Load("put-one", PutLoads::one),
            new Load("put", PutLoads::many),
            new Load("put-h2load", PutLoads::h2load),
            new Load("put-paced", PutLoads::paced),
            new Load("get", GetLoads::linearizable),
            new Load("get-h2load", GetLoads::h2load),
            new Load("get-one", GetLoads::one),
            new Load("get-serializable", GetLoads::serializable),
            new Load("txn", PutLoads::update),
            new Load("watch-100x100", WatchLoads::square),
            new Load("watch-10x100", WatchLoads::deep),
            new Load("watch-100x1", WatchLoads::wide),
            new Load("grant", LeaseLoads::grant),
            new Load("keep-alive", LeaseLoads::renew));

    /** Restart the server several times, in a folder of their own. */
    static final List<Load> STARTS =
            List.of(new Load("first-second", StartLoads::firstSecond), new Load("first-minute", PutLoads::firstMinute));

    /** Run in an empty folder of their own, because they leave much data. */
    static final List<Load> STRESS = List.of(
            new Load("warm-up", PutLoads::warmUp),
            new Load("expiry", LeaseLoads::expire),
            new Load("put-64k", PutLoads::large),
            new Load("stalled-watch", WatchLoads::stalled),
            new Load("big-values", BigLoads::values));

    /** Run in an empty folder, which the first load fills. */
    static final List<Load> MILLION = List.of(
            new Load("fill", MillionLoads::fill),
            new Load("range-limit", MillionLoads::limited),
            new Load("count", MillionLoads::count),
            new Load("list", MillionLoads::list),
            new Load("restart", MillionLoads::restart),
            new Load("compact", MillionLoads::compact));

    /** Runs only when it is selected by name, because it takes minutes. */
    static final List<Load> TEN_MILLION = List.of(new Load("ten-million", BigLoads::tenMillionKeys));

    /** Each group runs on a store of its own. */
    static final List<List<Load>> GROUPS = List.of(SMALL, STRESS, MILLION, STARTS, TEN_MILLION);

    private Loads() {}

    static List<String> names() {
        return GROUPS.stream().flatMap(List::stream).map(Load::name).distinct().toList();
    }
}
