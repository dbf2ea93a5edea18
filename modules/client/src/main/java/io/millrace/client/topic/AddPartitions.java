package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.config.Setting;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.config.TopicPolicy;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.access.Operation;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;

/// Gives a topic more partitions.
///
/// @param keepsOrder     whether every key is to stay in order
/// @param awaitsSettings whether the cluster would refuse it until an earlier step has changed the topic's
///                       settings
public record AddPartitions(String topic, int from, int to, boolean keepsOrder, boolean awaitsSettings)
        implements Step {

    /// Leaves the order of keys to the topic's setting.
    public AddPartitions(String topic, int from, int to) {
        this(topic, from, to, false, false);
    }

    /// The growth of a topic after the settings of `wanted` have taken effect.
    public static AddPartitions of(RequestSender kafka, TopicSpec wanted, int from, int to, boolean asksForOrder)
            throws IOException, InterruptedException {
        var before = Setting.values(Setting.ofTopic(kafka, wanted.name()).orElse(List.of()));
        var after = new HashMap<>(before);
        wanted.config().forEach((name, value) -> after.put(name, value == null ? "" : value.strip()));
        if (!asksForOrder && !keepsOrder(after))
            return new AddPartitions(wanted.name(), from, to, false, keepsOrder(before));
        if (isCompacted(after) && !isCompacted(before))
            throw new ClientException(new Failure.Conflict(
                    "a compacted topic cannot grow in key order: old values of moved keys would stay for ever",
                    "copy %s to a new topic with more partitions; see docs/develop/partitions.md"
                            .formatted(wanted.name())));
        return new AddPartitions(wanted.name(), from, to, true, isCompacted(before) && !isCompacted(after));
    }

    private static boolean keepsOrder(Map<String, String> settings) {
        return TopicPolicy.of(settings::get).keepsOrder();
    }

    private static boolean isCompacted(Map<String, String> settings) {
        return TopicPolicy.of(settings::get).isCompacted();
    }

    @Override
    public String description() {
        return "change topic %s: partitions %d -> %d%s".formatted(topic, from, to, keepsOrder ? ", in key order" : "");
    }

    @Override
    public List<Permission> permissions() {
        return awaitsSettings ? List.of(Permission.onTopic(Operation.ALTER, topic)) : List.of();
    }

    @Override
    public List<Effect> effects() {
        return keepsOrder ? List.of(new Effect.GrownInOrder(topic)) : List.of();
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        // other clusters would ignore the tag, and reorder the keys
        if (keepsOrder && !ClusterFeatures.describe(kafka).includes(ClusterLevel.SPLITS.number()))
            throw new ClientException(new Failure.Conflict(
                    "this cluster cannot keep the order of keys while %s grows".formatted(topic),
                    "that needs this release of Millrace on all nodes, and then: millrace cluster upgrade"));
        boolean isCountValid = to > from && (!keepsOrder || to % from == 0);
        if (!awaitsSettings || !isCountValid) send(kafka, true);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        send(kafka, false);
    }

    private void send(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
        var request = new CreatePartitionsRequestData()
                .setTimeoutMs(kafka.timeoutMs())
                .setValidateOnly(validateOnly);
        var grown = new CreatePartitionsTopic().setName(topic).setCount(to).setAssignments(null);
        request.topics().add(keepsOrder ? PrivateTag.KEEP_ORDER.add(grown) : grown);
        for (var result : kafka.send(Call.of(request)).results())
            ClientException.check(result.errorCode(), result.errorMessage(), Subject.topic(topic));
    }
}
