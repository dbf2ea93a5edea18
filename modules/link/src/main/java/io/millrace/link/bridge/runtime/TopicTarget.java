package io.millrace.link.bridge.runtime;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.produce.IdempotentProducers;
import io.millrace.client.produce.NewMessage;
import io.millrace.client.produce.RecognizedBatches;
import io.millrace.client.produce.TopicProducer;
import io.millrace.link.bridge.flow.InboundFlow;
import io.millrace.link.bridge.flow.Outcome;
import io.millrace.model.link.BridgeHeaders;
import io.millrace.model.link.BridgeSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// Writes the records of an inbound bridge, with acks=all. Records for a view go to its source, addressed to the
/// view. Belongs to the thread of the flow.
final class TopicTarget implements InboundFlow.Target {

    private final KafkaSession kafka;
    private final BridgeSpec spec;
    private final IdempotentProducers producers = new IdempotentProducers();

    /// Counts nothing, because no write has an idempotency key.
    private final RecognizedBatches keyLimit =
            new RecognizedBatches(Runtime.getRuntime().maxMemory(), System.nanoTime());

    TopicTarget(KafkaSession kafka, BridgeSpec spec) {
        this.kafka = kafka;
        this.spec = spec;
    }

    /// The topic that gets the records.
    ///
    /// @throws ClientException if there is none
    String requireTopic() throws ClientException {
        var image = kafka.image();
        var topic = LocalNames.requireTopic(image, spec.local());
        var view = image.view(spec.local()).orElse(null);
        if (view == null) return topic;
        if (spec.mode() == BridgeSpec.Mode.DRAIN
                && view.filter().text().startsWith(BridgeHeaders.addressedTo(view.name()))) return topic;
        throw new ClientException(
                new Failure.Conflict(spec.local() + " is a view", "name its source with --local " + topic));
    }

    @Override
    public List<Outcome> write(List<NewMessage> records) throws IOException, InterruptedException {
        var topic = requireTopic();
        var sent = topic.equals(spec.local())
                ? records
                : records.stream().map(this::addressed).toList();
        return new TopicProducer(kafka, topic, TopicProducer.ACKS_ALL, null, producers)
                .write(sent, keyLimit).stream().map(TopicTarget::outcomeOf).toList();
    }

    private NewMessage addressed(NewMessage record) {
        var headers = new ArrayList<>(record.headers());
        headers.add(new RecordHeader(BridgeHeaders.TO_QUEUE, Utils.utf8(spec.local())));
        return new NewMessage(record.key(), record.value(), headers, null, null);
    }

    private static Outcome outcomeOf(TopicProducer.Outcome outcome) {
        if (!(outcome instanceof TopicProducer.Outcome.Failed(var failure))) return new Outcome.Stored();
        boolean isInvalid = failure instanceof Failure.Refused(var code, var _, var _, var _)
                && (code == Errors.MESSAGE_TOO_LARGE
                        || code == Errors.RECORD_LIST_TOO_LARGE
                        || code == Errors.INVALID_RECORD);
        return isInvalid ? new Outcome.Refused(failure.detail()) : new Outcome.Unconfirmed(failure.detail());
    }
}
