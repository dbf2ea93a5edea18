package io.millrace.http.rest.message;

import io.millrace.client.KafkaSession;
import io.millrace.client.Subject;
import io.millrace.client.produce.NewMessage;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.TopicSettings;
import io.millrace.http.rest.route.Problem;
import io.millrace.model.access.Operation;
import io.millrace.model.record.HonouredHeaders;
import io.millrace.model.record.HonouredHeaders.Refusal;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Refuses a request before it writes anything, if the cluster would ignore a delay, a priority or an expiry time.
final class DeliveryHeaderCheck {

    private DeliveryHeaderCheck() {}

    /// @throws Problem for the first message that is refused
    static void require(KafkaSession kafka, String topic, List<NewMessage> messages)
            throws Problem, IOException, InterruptedException {
        var image = kafka.image();
        if (image.view(topic).isPresent()) return; // it takes no messages anyway
        HonouredHeaders honoured = null;
        long nowMs = System.currentTimeMillis();
        for (int i = 0; i < messages.size(); i++) {
            var record = messages.get(i).withDeliveryHeaders();
            if (record == null) continue;
            if (honoured == null) honoured = image.honouredHeaders(topic);
            var refusal = honoured.refusal(record, nowMs);
            if (refusal.isEmpty()) continue;
            // a client that may not write must not learn anything about the topic
            if (!kafka.allows(Operation.WRITE, topic))
                throw TopicMetadata.refusal(
                        kafka, Errors.TOPIC_AUTHORIZATION_FAILED, topic, Subject.topic(topic), Operation.WRITE);
            var problem = problemOf(refusal.get(), topic, image.topic(topic).isPresent());
            throw messages.size() == 1 ? problem : problem.in("message " + (i + 1));
        }
    }

    private static Problem problemOf(Refusal refusal, String topic, boolean exists) {
        var setting = TopicSettings.DELIVERY_DELAY.name() + "=on";
        return switch (refusal) {
            case Refusal.Invalid(var reason) -> Problem.invalid(reason, "no message was written");
            case Refusal.NoDelays()
            when !exists ->
                Problem.of(
                        409,
                        "conflict",
                        "topic %s does not exist, and a new topic does not delay messages".formatted(topic),
                        "no message was written; first create a queue, or a topic with " + setting);
            case Refusal.NoDelays() ->
                Problem.of(
                        409,
                        "conflict",
                        "topic %s does not delay messages".formatted(topic),
                        "no message was written; first give the topic the setting " + setting);
        };
    }
}
