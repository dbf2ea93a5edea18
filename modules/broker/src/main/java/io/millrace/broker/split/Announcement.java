package io.millrace.broker.split;

import io.millrace.metadata.image.Node;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.MetadataIndexField;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Holds back the news of a growth until every broker has it, or answers no producer. Otherwise a producer could
/// get the new number of partitions from one node, and then the old number from another. Belongs to one event
/// loop.
final class Announcement {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int METADATA_VERSION = 12;

    /// Groups hear of a growth with their next heartbeat, up to five seconds later. Keys wait less for that if
    /// producers are asked to refresh only after this time. A multiple of the tick.
    private static final long HEAD_START_NS = Duration.ofSeconds(1).toNanos();

    private final long index;
    private final Set<Integer> asked = new HashSet<>();
    private final Set<Integer> informed = new HashSet<>();
    private final Promise<Boolean> made = new Promise<>();
    private long ageNs;

    /// @param index of metadata with the growth
    Announcement(long index) {
        this.index = index;
    }

    /// Completes after [#TIMEOUT] at the latest.
    Promise<Boolean> whenMade() {
        return made;
    }

    /// Once it is made, the time since clients were asked to refresh; negative until then.
    long ageNs() {
        return ageNs;
    }

    /// Asks the brokers that have not confirmed the growth.
    void onTick(long tickNs, Shard shard, BrokerClients clients) {
        ageNs += tickNs;
        if (made.isDone()) return;
        for (int node : uninformed(shard)) if (asked.add(node)) ask(node, shard, clients);
        if (uninformed(shard).isEmpty() || ageNs > TIMEOUT.toNanos()) make();
    }

    void make() {
        if (made.isDone()) return;
        ageNs = -HEAD_START_NS;
        made.complete(true);
    }

    private void ask(int node, Shard shard, BrokerClients clients) {
        var request = new MetadataRequestData().setTopics(List.of());
        MetadataIndexField.write(index, request);
        clients.send(node, ApiKeys.METADATA, METADATA_VERSION, request, TIMEOUT).thenAccept(outcome -> {
            asked.remove(node);
            if (outcome instanceof BrokerClient.Outcome.Response) informed.add(node);
            if (uninformed(shard).isEmpty()) make();
        });
    }

    /// A broker that was just fenced answers clients until its last contact with the quorum is old.
    private List<Integer> uninformed(Shard shard) {
        boolean awaitsFenced = ageNs <= Quorum.CONTACT_TIMEOUT.toNanos();
        return shard.image().nodes().stream()
                .filter(node ->
                        node.roles().isBroker() && (awaitsFenced || !node.isFenced()) && !informed.contains(node.id()))
                .map(Node::id)
                .toList();
    }
}
