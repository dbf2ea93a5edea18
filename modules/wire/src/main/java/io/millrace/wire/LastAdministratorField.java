package io.millrace.wire;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/// Confirms a change after which nobody can change users and ACLs any more, as a tagged field of
/// AlterUserScramCredentials, CreateAcls and DeleteAcls. Without it such a change is refused. Other brokers ignore
/// the field.
public final class LastAdministratorField {

    private LastAdministratorField() {}

    public static void add(ApiMessage request) {
        PrivateTag.LAST_ADMINISTRATOR.add(request);
    }

    /// A request without changes, which is refused if the deletion of the user would be. The field has the name.
    public static AlterUserScramCredentialsRequestData question(String user) {
        return PrivateTag.LAST_ADMINISTRATOR.add(
                user.getBytes(StandardCharsets.UTF_8), new AlterUserScramCredentialsRequestData());
    }

    /// The user of a [#question].
    public static Optional<String> userInQuestion(ApiMessage request) {
        return PrivateTag.LAST_ADMINISTRATOR.findText(request).filter(user -> !user.isEmpty());
    }

    public static boolean isIn(ApiMessage request) {
        return PrivateTag.LAST_ADMINISTRATOR.isIn(request);
    }
}
