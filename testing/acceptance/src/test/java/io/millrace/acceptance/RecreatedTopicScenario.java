package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A position in a deleted topic is neither used nor committed in a new topic of the same name.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
class RecreatedTopicScenario {

    private final HttpApi api;
    private final String topic;

    RecreatedTopicScenario(BrokerProcess broker) {

        this.api = HttpApi.of(broker);
        this.topic = TestTopics.create(broker, "recreated", 1);
    }

    /// In paths and bodies, `@` stands for the name of the topic.
    private JsonNode send(int status, String method, String path, String body) {
        return api.expect(
                status,
                method,
                path.replace("@", topic),
                body.replace("@", topic).replace('\'', '"'));
    }

    private void readAndRecreate(boolean autoCommit) {
        send(201, "POST", "topics/@/messages", "{'value': 'old'} ".repeat(5));
        assertEquals(5, poll(autoCommit));
        send(200, "DELETE", "topics/@", "");
        send(201, "POST", "topics", "{'name': '@', 'num_partitions': 1}");
        send(201, "POST", "topics/@/messages", "{'value': 'new'} ".repeat(10));
    }

    private int poll(boolean autoCommit) {
        return send(200, "GET", "topics/@/messages?group_id=@&member_id=w&timeout=25000&auto_commit=" + autoCommit, "")
                .at("/messages")
                .size();
    }

    @Test
    void aMemberGetsAllMessagesOfTheNewTopic() {
        readAndRecreate(true);
        assertEquals(10, poll(true));
    }

    @Test
    void anExplicitCommitOfTheOldPositionIsRefused() {
        readAndRecreate(false);
        send(409, "POST", "consumer-groups/@/offsets", "{'topic': '@', 'partitions': [{'partition': 0, 'offset': 5}]}");
        assertEquals(10, poll(false));
    }
}
