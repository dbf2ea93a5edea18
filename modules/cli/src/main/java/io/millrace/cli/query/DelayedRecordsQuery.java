package io.millrace.cli.query;

import io.millrace.cli.command.NodeRequest;
import io.millrace.client.topic.DelayedRecordQueries;
import java.io.IOException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;

/// Connects the queries about delayed records to the cluster of a command.
public final class DelayedRecordsQuery {
    private DelayedRecordsQuery() {}

    /// For example `DelayedRecordsQuery.of(admin).count(topic.name(), topic.topicId())`.
    public static DelayedRecordQueries of(Admin admin) {
        return DelayedRecordQueries.over((api, version, message) -> {
            var request = AbstractRequest.parseRequest(api, version, MessageUtil.toByteBufferAccessor(message, version))
                    .request;
            try {
                return NodeRequest.sendToAny(admin, request, DelayedRecordQueries.TIMEOUT)
                        .data();
            } catch (IOException | InterruptedException | RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }
}
