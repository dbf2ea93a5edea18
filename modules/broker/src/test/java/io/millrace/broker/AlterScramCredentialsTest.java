package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.net.OutboundFrame;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.login.TestUser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// As in Kafka, each user has one result, and an invalid change has no effect.
class AlterScramCredentialsTest {

    private static final int HEADER_BYTES = 9;
    private static final byte SHA_256 = 1;
    private static final byte SHA_512 = 2;

    @TempDir
    Path dir;

    private static ScramCredentialUpsertion password(String user, int iterations, int hashBytes) {
        return new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism(SHA_512)
                .setIterations(iterations)
                .setSalt(new byte[] {1})
                .setSaltedPassword(new byte[hashBytes]);
    }

    /// Sends a request in a cluster with these users. Returns the user and the error of each result.
    private List<String> alter(AlterUserScramCredentialsRequestData request, String... users) throws IOException {
        try (var fixture = new BrokerFixture(dir, 1)) {
            var listener = new Endpoint("CLIENTS", "example.org", 9092, "SASL_SSL");
            fixture.applyRecords(new NodeRegistered(
                    new Node(7, Uuid.ONE_UUID, Uuid.ONE_UUID, "", List.of(listener), NodeState.ACTIVE)));
            for (var user : users) fixture.applyRecords(new TestUser(user, "secret", "SCRAM-SHA-256").record());
            for (int i = 0; i < 20; i++) fixture.applyRecords(); // responses wait until the loop has the latest image
            var handler = new KafkaFrameHandler(
                    fixture.table(), fixture.shards, fixture.clock, fixture.metrics, fixture.memory);
            var response = handler.onFrame(
                    new TestConnection(fixture.loops.getFirst()),
                    TestFrame.of(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, request));
            fixture.runLoops();
            if (!(response.value().parts().getFirst() instanceof OutboundFrame.Bytes(ByteBuffer bytes)))
                throw new AssertionError(response.value());
            var body = bytes.duplicate().position(HEADER_BYTES);
            return new AlterUserScramCredentialsResponseData(new ByteBufferAccessor(body), (short) 0)
                    .results().stream()
                            .map(result -> result.user() + " " + Errors.forCode(result.errorCode()))
                            .toList();
        }
    }

    private static ScramCredentialDeletion deletion(String user) {
        return new ScramCredentialDeletion().setName(user).setMechanism(SHA_256);
    }

    @Test
    void anInvalidChangeHasNoEffect() throws IOException {
        var request = new AlterUserScramCredentialsRequestData()
                .setDeletions(List.of(deletion("ada")))
                .setUpsertions(List.of(password("ada", 100, 64), password("bob", 8_192, 0), password("eve", 100, 64)));
        assertEquals(
                List.of("ada DUPLICATE_RESOURCE", "bob UNACCEPTABLE_CREDENTIAL", "eve UNACCEPTABLE_CREDENTIAL"),
                alter(request, "ada"));
    }

    /// The others are deleted.
    @Test
    void onlyTheLastAdministratorStays() throws IOException {
        var request = new AlterUserScramCredentialsRequestData()
                .setDeletions(List.of(deletion("ada"), deletion("bob"), deletion("eve")));
        var refused = alter(request, "ada", "bob", "eve").stream()
                .filter(result -> result.endsWith(" POLICY_VIOLATION"))
                .toList();
        assertEquals(List.of("eve POLICY_VIOLATION"), refused);
    }

    @Test
    void aNameWithWhichNobodyCanLogInIsRefused() throws IOException {
        var names = List.of("a\0b", "j" + Character.toString(0xFFFD) + "rg");
        var request = new AlterUserScramCredentialsRequestData()
                .setUpsertions(
                        names.stream().map(name -> password(name, 8_192, 64)).toList());
        assertEquals(
                names.stream().map(name -> name + " UNACCEPTABLE_CREDENTIAL").toList(), alter(request));
    }
}
