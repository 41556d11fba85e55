package dev.pharos.server.chaos;

import dev.pharos.testkit.network.LinkCondition;
import dev.pharos.testkit.network.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Faults of the network between the members of a cluster. */
final class NetworkFaults {
    private static final int RESET_PERCENT = 50;

    private final ProxiedCluster cluster;
    private final Consumer<String> story;

    NetworkFaults(ProxiedCluster cluster, Consumer<String> story) {
        this.cluster = cluster;
        this.story = story;
    }

    /** When existing connections are reset. */
    private enum Moment {
        BEGIN,
        END
    }

    private static Set<Moment> perhapsAtTheEnd(SplittableRandom random) {
        return random.nextBoolean() ? Set.of(Moment.END) : Set.of();
    }

    /** A temporary network condition on some routes. */
    private class Storm implements Fault {
        private final String name;
        private final LinkCondition condition;
        private final Supplier<Predicate<Route>> where;
        private final Set<Moment> resets;
        private Predicate<Route> routes = route -> false;

        Storm(String name, LinkCondition condition, Supplier<Predicate<Route>> where, Set<Moment> resets) {
            this.name = name;
            this.condition = condition;
            this.where = where;
            this.resets = resets;
        }

        @Override
        public void begin() {
            routes = where.get();
            story.accept(name + " on " + routes().filter(routes).toList());
            routes().filter(routes).forEach(route -> cluster.network().set(route, condition));
            if (resets.contains(Moment.BEGIN)) {
                cluster.network().reset(routes);
            }
        }

        @Override
        public void end() {
            routes().filter(routes).forEach(route -> cluster.network().set(route, LinkCondition.FAIR));
            if (resets.contains(Moment.END)) {
                cluster.network().reset(routes);
            }
        }
    }

    /** Disconnects a member from all others: existing connections are reset and new ones refused. */
    Fault isolate(Supplier<ProxiedMember> who) {
        return new Storm("cut", LinkCondition.CUT, around(who), Set.of(Moment.BEGIN));
    }

    /** Holds back all traffic from and to a member without any error, so that others only notice the silence. */
    Fault swallow(Supplier<ProxiedMember> who, SplittableRandom random) {
        return new Storm("hole", LinkCondition.HOLE, around(who), perhapsAtTheEnd(random));
    }

    /** Holds back the traffic from a member or the traffic to it, but not both. */
    Fault oneWay(Supplier<ProxiedMember> who, SplittableRandom random) {
        boolean isMute = random.nextBoolean();
        return new Storm(
                isMute ? "mute" : "deaf",
                LinkCondition.HOLE,
                () -> {
                    String name = who.get().name();
                    return route -> (isMute ? route.from() : route.to()).equals(name);
                },
                perhapsAtTheEnd(random));
    }

    /** Disconnects two members from each other, while other members still reach both. */
    Fault split() {
        return new Storm(
                "split",
                LinkCondition.CUT,
                () -> {
                    String one = cluster.leaderOrAny().name();
                    String other = cluster.follower().name();
                    return route -> route.equals(new Route(one, other)) || route.equals(new Route(other, one));
                },
                Set.of(Moment.BEGIN));
    }

    Fault slow(SplittableRandom random) {
        return new Storm("slow", LinkCondition.slow(50 + random.nextInt(250)), () -> route -> true, Set.of());
    }

    /** Refuses half of the new connections, and resets half of the existing ones at the beginning and at the end. */
    Fault unreliable() {
        return new Storm("unreliable", LinkCondition.unwelcoming(50), () -> route -> true, Set.of()) {
            @Override
            public void begin() {
                super.begin();
                cluster.network().resetSome(RESET_PERCENT);
            }

            @Override
            public void end() {
                cluster.network().resetSome(RESET_PERCENT);
                super.end();
            }
        };
    }

    void around(ProxiedMember member, LinkCondition condition) {
        Predicate<Route> routes = around(() -> member).get();
        routes().filter(routes).forEach(route -> cluster.network().set(route, condition));
        if (!condition.equals(LinkCondition.FAIR)) {
            cluster.network().reset(routes);
        }
    }

    private static Supplier<Predicate<Route>> around(Supplier<ProxiedMember> who) {
        return () -> {
            String name = who.get().name();
            return route -> route.from().equals(name) || route.to().equals(name);
        };
    }

    private Stream<Route> routes() {
        List<Route> all = new ArrayList<>();
        for (ProxiedMember one : cluster.members()) {
            for (ProxiedMember other : cluster.members()) {
                if (!one.equals(other)) {
                    all.add(new Route(one.name(), other.name()));
                }
            }
        }
        return all.stream();
    }
}
