package io.millrace.cli.records;

import io.millrace.client.Call;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.model.Splits;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.SplitsField;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.requests.MetadataRequest;

/// Notices that a topic was deleted and created again, or has grown in key order. Kafka's consumer would keep its
/// positions and its partitions.
final class TopicIdentity {

    private final RequestSender kafka;
    private final String topic;

    /// Zero until the cluster has told it.
    private Uuid id;

    private Splits splits = Splits.NONE;

    TopicIdentity(RequestSender kafka, String topic) {
        this.kafka = kafka;
        this.topic = topic;
        this.id = ask();
    }

    /// Whether the topic is known to have been replaced since the last call.
    boolean hasChanged() {
        var current = ask();
        if (current.equals(Uuid.ZERO_UUID)) return false;
        boolean hasChanged = !id.equals(Uuid.ZERO_UUID) && !PartitionLeaders.keepsOffsets(id, current);
        id = current;
        return hasChanged;
    }

    /// As the cluster has told them last.
    Splits splits() {
        return splits;
    }

    private Uuid ask() {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(MetadataRequest.convertToMetadataRequestTopic(List.of(topic)));
        try {
            var found = kafka.sendOnce(Call.of(PrivateTag.SPLITS.add(request)), NodeRequests.TIMEOUT)
                    .topics()
                    .iterator()
                    .next();
            SplitsField.read(found).ifPresent(field -> splits = field.splits());
            return found.topicId();
        } catch (UnansweredException | KafkaException _) {
            return Uuid.ZERO_UUID; // the consumer reports what lasts
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
