package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Whether dead letters may be sent to the topic that their headers name, as tagged fields of Metadata. The
/// request is for that one topic, and its field names the dead-letter topic. The response has a field if there is
/// a reason against it. Other brokers ignore the field.
public final class RedriveCheckField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_002;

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
        return read(request);
    }

    /// @param reason for people
    public static void writeObstacle(String reason, MetadataResponseData response) {
        write(reason, response);
    }

    /// Empty if the dead letters may be sent.
    public static Optional<String> obstacle(MetadataResponseData response) {
        return read(response);
    }

    private static void write(String text, ApiMessage message) {
        message.unknownTaggedFields().add(new RawTaggedField(TAG, text.getBytes(UTF_8)));
    }

    private static Optional<String> read(ApiMessage message) {
        return message.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG)
                .findFirst()
                .map(field -> new String(field.data(), UTF_8));
    }
}
