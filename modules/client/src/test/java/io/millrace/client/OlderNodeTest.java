package io.millrace.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.link.LinkRequests;
import io.millrace.client.storage.StorageRequests;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.wire.operation.DelayedRecordsOperation;
import java.time.Duration;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A node that does not know a private operation answers its carrier without an error. The user learns that the
/// node is too old.
class OlderNodeTest {

    private static final class OlderNode implements RequestSender {

        @Override
        public int nodeId() {
            return 1;
        }

        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) {
            return call.responseType().cast(call.api().messageType.newResponse());
        }
    }

    @Test
    void aRequestAboutLinksNamesTheNode() {
        var failure = assertThrows(ClientException.class, new LinkRequests(new OlderNode())::list);
        assertEquals("node 1 runs a release without links", failure.getMessage());
    }

    @Test
    void aRequestAboutTheObjectStoreNamesTheNode() {
        var failure = assertThrows(ClientException.class, new StorageRequests(new OlderNode())::backups);
        assertTrue(failure.toString().contains("node 1 is of a release without object storage"), failure::toString);
    }

    @Test
    void aQueryAboutDelayedRecordsAdvisesAnUpgrade() {
        var advice = "a node runs an older release; when all run the new release: millrace cluster upgrade";
        assertEquals(
                new DelayedAnswer.Failed(Errors.UNSUPPORTED_VERSION, advice),
                DelayedRecordsOperation.DELAYED_QUERY.answerOrFailure(new ListOffsetsResponseData()));
    }
}
