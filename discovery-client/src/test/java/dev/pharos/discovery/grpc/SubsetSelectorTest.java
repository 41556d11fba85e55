package dev.pharos.discovery.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.grpc.PharosLoadBalancer.SubsetSelector;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class SubsetSelectorTest {
    private static ServiceSnapshot snapshot(int number) {
        ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
        for (int i = 0; i < number; i++) {
            snapshot = snapshot.with(new ServiceInstance(
                    "orders",
                    "i" + i,
                    "10.0.0.1",
                    Map.of("grpc", 90),
                    InstanceAttributes.EMPTY,
                    100,
                    InstanceStatus.UP,
                    Instant.EPOCH));
        }
        return snapshot;
    }

    private static Set<String> ids(ServiceSnapshot snapshot) {
        return snapshot.instances().stream().map(ServiceInstance::id).collect(Collectors.toSet());
    }

    private static Set<String> chosen(long seed, ServiceSnapshot snapshot) {
        return ids(new SubsetSelector(seed).select(snapshot, ids(snapshot)));
    }

    @Test
    void a_subset_has_all_instances_up_to_the_limit() {
        assertThat(chosen(1, snapshot(SubsetSelector.MAX_INSTANCES))).hasSize(SubsetSelector.MAX_INSTANCES);
        assertThat(chosen(1, snapshot(5 * SubsetSelector.MAX_INSTANCES))).hasSize(SubsetSelector.MAX_INSTANCES);
    }

    @Test
    void a_removed_instance_is_replaced_and_the_others_stay() {
        ServiceSnapshot many = snapshot(5 * SubsetSelector.MAX_INSTANCES);
        Set<String> before = chosen(1, many);
        String removed = before.iterator().next();
        Set<String> after = chosen(1, many.without(removed));
        assertThat(after).hasSize(SubsetSelector.MAX_INSTANCES).doesNotContain(removed);
        before.remove(removed);
        assertThat(after).containsAll(before);
    }

    @Test
    void many_subsets_cover_all_instances() {
        ServiceSnapshot many = snapshot(3 * SubsetSelector.MAX_INSTANCES);
        Set<String> all = new HashSet<>();
        for (long seed = 0; seed < 50; seed++) {
            all.addAll(chosen(seed, many));
        }
        assertThat(all).isEqualTo(ids(many));
    }
}
