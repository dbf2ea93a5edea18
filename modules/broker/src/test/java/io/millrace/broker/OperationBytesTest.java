package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/// Nodes and command lines of different releases exchange private operations, so their bytes must not change.
class OperationBytesTest {

    private static final Path RECORDED = Path.of("../../modules/broker/src/test/resources/operation-bytes.txt");

    private static final String HEADER = """
            # The request, the answer and a refusal of each OperationSample, without headers.
            # Other releases send and read these bytes: a line may change only if its sample changes.
            # After adding a sample, run: testing/test-module broker OperationBytesTest -Dmillrace.operations.write=true
            """;

    @Test
    void theBytesAreAsRecorded() throws IOException {
        var text = new StringBuilder(HEADER);
        for (var sample : OperationSample.ALL) {
            text.append("\n%s, version %d\n".formatted(sample.operation(), versionOf(sample)))
                    .append(line("request", sample.request(), sample))
                    .append(line("answer", sample.response(), sample))
                    .append(line("refusal", sample.refusal(Errors.POLICY_VIOLATION, "no"), sample));
        }
        if (Boolean.getBoolean("millrace.operations.write")) Files.writeString(RECORDED, text);
        assertIterableEquals(
                Files.readAllLines(RECORDED), text.toString().lines().toList());
    }

    @Test
    void theSenderReadsTheAnswerOfTheHandler() {
        for (var sample : OperationSample.ALL) {
            short version = versionOf(sample);
            var bytes =
                    MessageUtil.toByteBufferAccessor(sample.response(), version).buffer();
            var received = sample.operation().carrier().messageType.newResponse();
            received.read(new ByteBufferAccessor(bytes), version);
            assertEquals(Optional.of(sample.answer()), sample.answerIn(received), sample.toString());
        }
    }

    private static String line(String label, ApiMessage message, OperationSample<?, ?> sample) {
        var bytes = MessageUtil.toByteBufferAccessor(message, versionOf(sample)).buffer();
        return label + " " + HexFormat.of().formatHex(Utils.toArray(bytes)) + "\n";
    }

    /// The first version of the carrier that has tagged fields. A newer Kafka library does not change it.
    private static short versionOf(OperationSample<?, ?> sample) {
        var carrier = sample.operation().carrier();
        // the filter of states, which CandidatesOperation sets, came one version later
        if (carrier == ApiKeys.LIST_GROUPS) return 4;
        return carrier.allVersions().stream()
                .filter(version -> carrier.requestHeaderVersion(version) >= 2)
                .findFirst()
                .orElseThrow();
    }
}
