package io.millrace.http.rest.message;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.read.StoredMessage;
import io.millrace.http.rest.message.RecordDecoder.TopicMessage;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.registry.Decoding;
import io.millrace.registry.schema.RecordPart;
import java.util.List;
import java.util.Set;

/// Decodes messages as a request wants them, with the schemas that its client may read.
public record MessageDecoding(RecordDecoder decoder, KafkaSession client, Decoding keys, Decoding values) {

    public static final Set<String> PARAMETERS = Set.of("key_as", "value_as");

    /// Reads the [#PARAMETERS]; without them, messages are decoded by their schemas.
    public static MessageDecoding of(RestRequest request, RecordDecoder decoder) throws Problem {
        return new MessageDecoding(decoder, request.kafka(), parse(request, "key_as"), parse(request, "value_as"));
    }

    /// Whether a request has one of the [#PARAMETERS].
    public static boolean isChosenBy(RestRequest request) {
        return PARAMETERS.stream().anyMatch(request.query()::containsKey);
    }

    private static Decoding parse(RestRequest request, String name) throws Problem {
        return Decoding.named(request.option(name).orElse("schema"))
                .orElseThrow(() -> Problem.invalid(name + " is " + Decoding.NAMES, "leave it out for schema"));
    }

    /// Decodes messages of any topics.
    public DecodedMessages decode(List<TopicMessage> messages) throws ClientException, InterruptedException {
        return new DecodedMessages(
                messages.stream().map(TopicMessage::message).toList(),
                decoder.decode(client, RecordPart.KEY, keys, messages),
                decoder.decode(client, RecordPart.VALUE, values, messages));
    }

    DecodedMessages decode(String topic, List<StoredMessage> messages) throws ClientException, InterruptedException {
        return decode(messages.stream()
                .map(message -> new TopicMessage(topic, message))
                .toList());
    }
}
