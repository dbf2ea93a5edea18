package io.millrace.http.rest.message;

import io.millrace.client.produce.NewMessage;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.RecordPart;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A part of a message that a request may have encoded by a schema.
enum SchemaPart {
    KEY(RecordPart.KEY, "key_schema"),
    VALUE(RecordPart.VALUE, "schema");

    private final RecordPart part;

    /// Names the subject.
    private final String parameter;

    SchemaPart(RecordPart part, String parameter) {
        this.part = part;
        this.parameter = parameter;
    }

    /// The parts for which the request names a subject.
    static Set<SchemaPart> of(RestRequest request) {
        var parts = EnumSet.allOf(SchemaPart.class);
        parts.removeIf(part -> request.option(part.parameter).isEmpty());
        return parts;
    }

    /// The messages with this part encoded, unless it is null.
    ///
    /// @throws Problem that names the first message which does not match
    List<NewMessage> encode(String topic, List<NewMessage> messages, RestRequest request, RecordEncoder encoder)
            throws Problem, InterruptedException {
        var subject = request.option(parameter).orElseThrow();
        var json = messages.stream().map(this::in).filter(Objects::nonNull).toList();
        var results = encoder.encode(request.kafka(), topic, subject, json, request.memory())
                .iterator();
        var encoded = new ArrayList<NewMessage>();
        for (var message : messages) {
            if (in(message) == null) {
                encoded.add(message);
                continue;
            }
            switch (results.next()) {
                case EncodedRecord.Encoded(var bytes) -> encoded.add(replace(message, bytes));
                case DecodedRecord.Mismatch mismatch ->
                    throw Problem.invalid(
                            "the %s of message %d does not match %s: %s"
                                    .formatted(part.word(), encoded.size() + 1, subject, mismatch.message()),
                            "no message was written; correct it, and send the request again");
            }
        }
        return encoded;
    }

    private @Nullable ByteBuffer in(NewMessage message) {
        return this == KEY ? message.key() : message.value();
    }

    /// A message that was read and decoded may still have its old schema id in a header, which readers would prefer.
    private NewMessage replace(NewMessage message, ByteBuffer bytes) {
        return new NewMessage(
                this == KEY ? bytes : message.key(),
                this == VALUE ? bytes : message.value(),
                message.headers().stream()
                        .filter(header -> !header.key().equals(part.header()))
                        .toList(),
                message.partition(),
                message.timestamp());
    }
}
