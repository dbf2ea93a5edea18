package io.millrace.client.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// The id of a dead-letter topic from before it was read. Requests name the topic, so what was decided about its
/// offsets could otherwise hit a new topic of the same name.
public record DeadLetterTopicId(String name, Uuid id) implements Step {

    /// The id of the topic that has the name now; zero if there is none.
    public static DeadLetterTopicId find(RequestSender kafka, String name) throws IOException, InterruptedException {
        return new DeadLetterTopicId(
                name, TopicMetadata.find(kafka, name, false).topicId());
    }

    @Override
    public String description() {
        return "make sure that topic %s was not replaced".formatted(name);
    }

    /// @throws ClientException if the topic was deleted since
    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        requireUnchanged(kafka);
    }

    void requireUnchanged(RequestSender kafka) throws IOException, InterruptedException {
        if (!equals(find(kafka, name)))
            throw ClientException.refused(
                    Errors.UNKNOWN_TOPIC_ID, Optional.of("it was deleted while it was read"), Subject.topic(name));
    }
}
