package io.millrace.wire;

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

    public static boolean isIn(ApiMessage request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
