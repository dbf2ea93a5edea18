package io.millrace.sim.split;

import io.millrace.model.Promise;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;

/// A member of a group that reads one of its partitions at a time, at random. So it mixes up whatever it may.
abstract class Reader {

    static final int TIMEOUT_MS = 6_000;

    /// @param maxPauseMs between two reads
    record Spec(String group, Uuid topicId, int maxPauseMs, KeyLedger ledger) {}

    final Spec spec;
    final SiteClient client;
    final SplittableRandom random;
    List<Integer> assigned = List.of();
    String memberId;
    int epoch;
    private int maxPauseMs;

    Reader(Spec spec, Site site, SplittableRandom random) {
        this.spec = spec;
        this.random = random;
        client = new SiteClient(site.newClient().sibling(spec.group()), SplitSimulation.PATIENCE_MS);
        memberId = new Uuid(random.nextLong(), random.nextLong()).toString();
        maxPauseMs = spec.maxPauseMs();
    }

    /// Joins the group, or stays in it. Completes with the time until the next call.
    abstract Promise<Integer> heartbeat();

    /// Delivers some records, and commits or accepts them.
    abstract Promise<?> read(int partition);

    final void start() {
        client.kafka.loop().execute(() -> {
            sendHeartbeats();
            readOn();
        });
    }

    final void catchUp() {
        maxPauseMs = 60;
    }

    final void deliver(int partition, String record) {
        client.kafka
                .simulation()
                .trace(() -> "%s gets %s from partition %d".formatted(spec.group(), record, partition));
        spec.ledger().onDelivered(spec.group(), partition, record);
    }

    final <R extends ApiMessage> Promise<Outcome<R>> toCoordinator(
            ApiMessage request, int version, Function<R, Short> errorOf) {
        return client.router.send(SiteClient.coordinatorOf(spec.group()), request, version, errorOf, false);
    }

    private void sendHeartbeats() {
        heartbeat().thenAccept(delayMs -> client.kafka.schedule(delayMs, this::sendHeartbeats));
    }

    private void readOn() {
        var done = assigned.isEmpty() ? Promise.completed(true) : read(assigned.get(random.nextInt(assigned.size())));
        done.thenAccept(_ -> client.kafka.schedule(1 + random.nextInt(maxPauseMs), this::readOn));
    }
}
