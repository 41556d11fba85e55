package dev.pharos.haproxy.sync;

import dev.pharos.haproxy.runtime.RunningHaproxy;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions;
import dev.pharos.haproxy.runtime.RuntimeCommand;
import dev.pharos.haproxy.runtime.UpdatePlan;
import java.io.IOException;
import java.util.List;

/** A running HAProxy that another program has started, reached through its sockets. */
public final class HaproxyTarget implements SyncTarget {
    private final RunningHaproxyOptions options;
    private final RunningHaproxy proxy;

    public HaproxyTarget(RunningHaproxyOptions options) {
        this.options = options;
        this.proxy = RunningHaproxy.open(options);
    }

    @Override
    public UpdatePlan plan(String running, String wanted) {
        return proxy.plan(running, wanted);
    }

    @Override
    public ApplyResult follow(UpdatePlan plan) throws InterruptedException {
        return proxy.apply(plan);
    }

    @Override
    public List<String> drift(String wanted) {
        return proxy.drift(wanted);
    }

    @Override
    public boolean isThere() {
        try {
            return !options.worker()
                    .ask(List.of(RuntimeCommand.ask("show info")))
                    .isEmpty();
        } catch (IOException failure) {
            return false;
        }
    }

    @Override
    public void close() {
        proxy.close();
    }
}
