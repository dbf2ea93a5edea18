package io.millrace.sim.workload;

import io.millrace.sim.host.SimulationContext;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// The simulation in which a workload runs.
///
/// @param random        for the choice and configuration of workloads
/// @param nodes         the number of brokers in the cluster
/// @param isGrowing     whether nodes still join, so that topics get the default replication factor
/// @param leaderships   which partitions the nodes lead
/// @param clientFactory creates a new client on a host of its own
public record WorkloadContext(
        SimulationContext simulation,
        SplittableRandom random,
        int nodes,
        boolean isGrowing,
        LeadershipView leaderships,
        Supplier<SimKafkaClient> clientFactory) {

    public SimKafkaClient newClient() {
        return clientFactory.get();
    }
}
