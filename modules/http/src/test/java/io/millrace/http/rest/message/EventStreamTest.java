package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.UnansweredException;
import io.millrace.client.read.MessageSource;
import io.millrace.client.read.NewRecords;
import io.millrace.client.read.PartitionSource;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.read.TopicInMemory;
import io.millrace.client.read.TopicReader;
import io.millrace.client.read.WaitPermits;
import io.millrace.http.rest.route.SessionEnd;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.PartitionState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Messages can be read again after a failure of their leader.
final class EventStreamTest {

    private static final NewRecords NOTHING_NEW = new NewRecords(
            (_, _, _) -> {
                throw new UnansweredException("no connection");
            },
            new WaitPermits(10));

    /// A client that goes when it has got a message.
    private static final class Client extends ByteArrayOutputStream {

        @Override
        public void flush() throws IOException {
            if (text().contains("data: ")) throw new IOException("the client has gone");
        }

        private String text() {
            return toString(UTF_8);
        }
    }

    private static PartitionSource source(TopicInMemory topic) {
        return new PartitionSource(topic, TopicInMemory.NAME, Map.of(0, 0L), NOTHING_NEW);
    }

    @Test
    void aRequestWaitsForTheNextLeader() throws Exception {
        var topic = new TopicInMemory().with("a").withLostResponses(2);
        assertEquals(1, source(topic).poll(10, Duration.ZERO).size());
    }

    @Test
    void aStreamDoesNotGoOnInANewTopicOfTheSameName() {
        var topic = new TopicInMemory().with("a");
        var source = source(topic);
        var id = new Uuid(2, 2);
        topic.change(
                new TopicDeleted(
                        topic.image().topic(TopicInMemory.NAME).orElseThrow().id()),
                new TopicCreated(id, TopicInMemory.NAME),
                new PartitionCreated(id, 0, PartitionState.ofReplicas(List.of(0))));

        assertThrows(ClientException.class, () -> source.poll(10, Duration.ZERO));
    }

    /// Otherwise a stream would go on behind the messages of the first partition.
    @Test
    void aReadThatFailsDoesNotMove() {
        var topic = new TopicInMemory().with("a").with("b").withCorruptPartition(1);
        var reader = new TopicReader(TopicInMemory.NAME, false);
        reader.seek(0, 0L);
        reader.seek(1, 0L);
        assertThrows(ClientException.class, () -> reader.read(topic, 10));
        assertEquals(Map.of(0, 0L, 1, 0L), reader.positions());
    }

    @Test
    void aStreamContinuesAfterAnOutage() {
        var client = new Client();
        var stream = new EventStream(TopicInMemory.NAME, new BrokenSource(), SessionEnd::closed, Duration.ofMinutes(1));
        assertThrows(IOException.class, () -> stream.writeTo(client));
        assertTrue(client.text().contains("\"value\":\"a\""), client.text());
    }

    @Test
    void aStreamEndsWithAnErrorAfterALongOutage() {
        var client = new Client();
        var stream = new EventStream(TopicInMemory.NAME, new BrokenSource(), SessionEnd::closed, Duration.ZERO);
        assertThrows(IOException.class, () -> stream.writeTo(client));
        assertTrue(client.text().contains("event: error"), client.text());
    }

    /// A client takes status 401 as final, and would try no other node.
    @Test
    void aStreamWhoseSessionClosesDoesNotBlameAValidLogin() {
        var client = new Client();
        var closed = new BrokenSource() {
            @Override
            public List<StoredMessage> poll(int max, Duration timeout) throws ClientException {
                throw new ClientException(new Failure.SessionEnded());
            }
        };
        var stream = new EventStream(TopicInMemory.NAME, closed, SessionEnd::closed);
        assertThrows(IOException.class, () -> stream.writeTo(client));
        assertTrue(client.text().contains("\"status\":503"), client.text());
    }

    /// Has a message after two failures.
    private static class BrokenSource implements MessageSource {

        private final PartitionSource messages = source(new TopicInMemory().with("a"));
        private int polls;

        @Override
        public List<StoredMessage> poll(int max, Duration timeout) throws IOException, InterruptedException {
            return switch (polls++) {
                case 0 -> throw ClientException.refused(Errors.LEADER_NOT_AVAILABLE, Optional.empty(), "topic orders");
                case 1 -> throw new UnansweredException("no connection");
                default -> messages.poll(max, timeout);
            };
        }

        @Override
        public Map<Integer, Long> nextOffsets() {
            return messages.nextOffsets();
        }

        @Override
        public String memberId() {
            return messages.memberId();
        }

        @Override
        public void onLost() {}

        @Override
        public void close() {}
    }
}
