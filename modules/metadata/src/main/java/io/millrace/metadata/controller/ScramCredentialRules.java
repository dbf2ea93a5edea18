package io.millrace.metadata.controller;

import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.ControllerResponse.AlteredScram;
import io.millrace.metadata.command.ControllerResponse.ScramAltered;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.ScramUser;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// Decides changes of SCRAM credentials. The change of each user succeeds or fails by itself. A user without any
/// credential is deleted, and so are the delegation tokens of the user. A new user begins without tokens: those
/// with its name are from somebody else, such as a user of an identity provider.
final class ScramCredentialRules {

    private ScramCredentialRules() {}

    static ControllerResult alter(ClusterImage image, AlterScramCredentials command) {
        if (!image.level().includes(ClusterLevel.USERS))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    "The nodes of this cluster may run a release without users: type 'millrace cluster upgrade' first.");
        var records = new ArrayList<MetadataRecord>();
        var results = new ArrayList<AlteredScram>();
        for (var change : command.changes()) {
            var user = change.user();
            var credential = change.credential();
            if (credential != null) {
                records.add(new ScramSet(user, credential));
            } else if (image.accessControl().scramCredentials().containsKey(user)) {
                records.add(new ScramUnset(user));
            } else {
                results.add(new AlteredScram(
                        user.name(),
                        Errors.RESOURCE_NOT_FOUND,
                        "Attempt to delete a user credential that does not exist"));
                continue;
            }
            results.add(new AlteredScram(user.name(), Errors.NONE, null));
        }
        var withoutTokens = deletedUsers(image, command);
        for (var change : command.changes())
            if (change.credential() != null
                    && !image.accessControl().hasPassword(change.user().principal()))
                withoutTokens.add(change.user().principal());
        records.addAll(DelegationTokenRules.revoke(image, withoutTokens));
        return new ControllerResult(records, new ScramAltered(results));
    }

    /// The principals of the users that have no credential after the command.
    private static Set<String> deletedUsers(ClusterImage image, AlterScramCredentials command) {
        var remaining = new LinkedHashMap<String, Set<ScramUser>>();
        var deleted = new LinkedHashSet<String>();
        for (var change : command.changes()) {
            var principal = change.user().principal();
            var passwords = remaining.computeIfAbsent(
                    principal, _ -> new HashSet<>(image.accessControl().passwordsOf(principal)));
            if (change.credential() != null) passwords.add(change.user());
            else if (passwords.remove(change.user())) deleted.add(principal);
        }
        remaining.forEach((principal, passwords) -> {
            if (!passwords.isEmpty()) deleted.remove(principal);
        });
        return deleted;
    }
}
