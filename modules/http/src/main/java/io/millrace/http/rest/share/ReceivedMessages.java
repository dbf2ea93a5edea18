package io.millrace.http.rest.share;

import io.millrace.client.share.LeasedMessages;
import io.millrace.http.rest.message.MessageDecoding;
import io.millrace.http.rest.message.MessageWriter;
import io.millrace.http.rest.message.RecordDecoder.TopicMessage;
import io.millrace.http.rest.message.SkippedMessages;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.route.StreamedBody;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// Writes the messages of a receive as JSON, page by page. If the client does not get all of them, they are
/// released.
final class ReceivedMessages implements StreamedBody {

    private final String group;
    private final LeasedMessages messages;

    private final @Nullable MessageDecoding decoder;
    private final JsonOutput json = new JsonOutput().startObject().startArray("messages");

    /// @param decoder null if the client does not want messages decoded by their schemas
    ReceivedMessages(String group, LeasedMessages messages, @Nullable MessageDecoding decoder) {
        this.group = group;
        this.messages = messages;

        this.decoder = decoder;
    }

    /// Prepares the first page before the status is sent, so that its failure can still be reported.
    RestResponse respond() throws IOException, InterruptedException {
        try {
            addPage();
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
        return RestResponse.stream(RestResponse.JSON, this);
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        try {
            for (writePage(out); messages.hasNext(); writePage(out)) addPage();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
        // a client that has gone refuses the first part, and then the second part fails
        out.flush();
        SkippedMessages.writeTo(json.endArray());
        out.write(json.field("lock_ms", messages.lockMs()).endObject().newLine().toBytes());
        out.close();
        messages.onDelivered();
    }

    private void writePage(OutputStream out) throws IOException {
        json.drainTo(out);
        messages.releasePage();
    }

    private void addPage() throws IOException, InterruptedException {
        var page = messages.nextPage();
        var decoded = decoder == null
                ? null
                : decoder.decode(page.stream()
                        .map(leased -> new TopicMessage(leased.topic(), leased.message()))
                        .toList());
        for (int i = 0; i < page.size(); i++) {
            var leased = page.get(i);
            MessageWriter.writeFields(leased.topic(), leased.message(), json.startObject());
            if (decoded != null) decoded.writeOne(i, "decoded", json);
            json.field("receipt", leased.receipt().encode(group))
                    .field("delivery_count", leased.deliveryCount())
                    .endObject();
        }
    }

    @Override
    public void close() {
        messages.close();
    }
}
