package dev.pharos.samples.demo;

import java.time.Duration;

/**
 * The events of the demo, in order.
 *
 * @param pause after each event, so that people can follow
 */
record Scenario(DemoComponents components, Duration pause) {
    private static final int SHOP_INSTANCES = 2;
    private static final int STOCK_INSTANCES = 3;

    void play(int rounds) throws InterruptedException {
        start();
        for (int round = 0; round < rounds; round++) {
            if (round % 2 == 0) {
                runRound(components.stock(), components.shop());
            } else {
                runRound(components.shop(), components.stock());
            }
        }
    }

    /**
     * Starts everything, one after the other. Services could wait for the registry by themselves, but on a busy machine
     * this is faster.
     */
    private void start() throws InterruptedException {
        log("starting three members");
        components.cluster().awaitAll(newWait());
        log("starting two instances of shop and three instances of stock");
        components.shop().view().addListener(new InstanceChangeLogger(components.log()));
        components.stock().view().addListener(new InstanceChangeLogger(components.log()));
        components.shop().start(SHOP_INSTANCES);
        components.stock().start(STOCK_INSTANCES);
        components.shop().awaitAll(newWait());
        components.stock().awaitAll(newWait());
        components.frontend().awaitService(newWait());
        components.client().start();
        sleep();
    }

    /**
     * Kills the leader of the registry and an instance, replaces instances, and restarts the member.
     *
     * @param failing the service of which an instance is killed
     * @param updating the service of which an instance is replaced, as in an update
     */
    private void runRound(ServiceProcesses failing, ServiceProcesses updating) throws InterruptedException {
        String leader = components.cluster().killLeader(newWait());
        log("leader " + leader + " of the registry killed");
        sleep();
        log(failing.killOldest() + " killed");
        sleep();
        failing.start(1);
        updating.start(1);
        failing.awaitAll(newWait());
        updating.awaitAll(newWait());
        updating.drainOldest();
        sleep();
        components.cluster().restart();
        log(leader + " restarted");
        sleep();
    }

    private ReadinessWait newWait() {
        return new ReadinessWait(components.log());
    }

    private void log(String event) {
        components.log().add(event);
    }

    private void sleep() throws InterruptedException {
        Thread.sleep(pause.toMillis());
    }
}
