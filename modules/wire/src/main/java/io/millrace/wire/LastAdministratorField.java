package io.millrace.wire;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Confirms a change after which nobody can change users and ACLs any more, as a tagged field of
/// AlterUserScramCredentials, CreateAcls and DeleteAcls. Without it such a change is refused. Other brokers ignore
/// the field.
public final class LastAdministratorField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_001;

    private LastAdministratorField() {}

    public static void add(ApiMessage request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    /// A request without changes, which is refused if the deletion of the user would be. The field has the name.
    public static AlterUserScramCredentialsRequestData question(String user) {
        var request = new AlterUserScramCredentialsRequestData();
        request.unknownTaggedFields().add(new RawTaggedField(TAG, user.getBytes(StandardCharsets.UTF_8)));
        return request;
    }

    /// The user of a [#question].
    public static Optional<String> userInQuestion(ApiMessage request) {
        return request.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG && field.size() > 0)
                .map(field -> new String(field.data(), StandardCharsets.UTF_8))
                .findFirst();
    }

    public static boolean isIn(ApiMessage request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
