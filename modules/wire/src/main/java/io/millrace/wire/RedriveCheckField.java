package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/// Whether dead letters may be sent to the topic that their headers name, as tagged fields of Metadata. The
/// request is for that one topic, and its field names the dead-letter topic. The response has a field if there is
/// a reason against it, and another one if the cluster takes redriven batches. Other brokers ignore the field.
public final class RedriveCheckField {

    /// A version of Metadata with tagged fields.
    public static final short VERSION = 12;

    private RedriveCheckField() {}

    public static MetadataRequestData newRequest(String deadLetterTopic, String source) {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(source)));
        write(deadLetterTopic, request);
        return request;
    }

    /// Empty for all other requests.
    public static Optional<String> deadLetterTopic(MetadataRequestData request) {
        return PrivateTag.REDRIVE_CHECK.findText(request);
    }

    /// @param reason for people
    public static void writeObstacle(String reason, MetadataResponseData response) {
        write(reason, response);
    }

    /// Empty if the dead letters may be sent.
    public static Optional<String> obstacle(MetadataResponseData response) {
        return PrivateTag.REDRIVE_CHECK.findText(response);
    }

    /// Says that the cluster takes redriven batches.
    ///
    /// @param groups the share groups to which they may be addressed
    public static void writeAddressees(Set<String> groups, MetadataResponseData response) {
        var names = groups.stream().map(UTF_8::encode).toList();
        var bytes = ByteBuffer.allocate(names.stream()
                .mapToInt(name -> Integer.BYTES + name.remaining())
                .sum());
        for (var name : names) bytes.putInt(name.remaining()).put(name);
        PrivateTag.REDRIVE_ADDRESSEES.add(bytes.array(), response);
    }

    /// Empty if the cluster takes no redriven batches.
    public static Optional<Set<String>> addressees(MetadataResponseData response) {
        return PrivateTag.REDRIVE_ADDRESSEES.find(response).map(RedriveCheckField::readNames);
    }

    /// Says which id the topic has in the cluster that a link has copied it from. Copied dead letters name that
    /// id.
    public static void writeFormerId(Uuid id, MetadataResponseData response) {
        PrivateTag.REDRIVE_FORMER_ID.add(id.toString().getBytes(UTF_8), response);
    }

    /// Empty if no link has copied the topic.
    public static Optional<Uuid> formerId(MetadataResponseData response) {
        return PrivateTag.REDRIVE_FORMER_ID.findText(response).map(Uuid::fromString);
    }

    private static Set<String> readNames(ByteBuffer bytes) {
        var names = new TreeSet<String>();
        while (bytes.hasRemaining()) {
            int length = bytes.getInt();
            names.add(UTF_8.decode(bytes.slice(bytes.position(), length)).toString());
            bytes.position(bytes.position() + length);
        }
        return names;
    }

    private static void write(String text, ApiMessage message) {
        PrivateTag.REDRIVE_CHECK.add(text.getBytes(UTF_8), message);
    }
}
