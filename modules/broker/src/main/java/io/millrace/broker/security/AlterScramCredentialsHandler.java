package io.millrace.broker.security;

import static io.millrace.model.NameText.shellWord;

import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredScram;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.ScramAltered;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.request.login.SaslMechanisms;
import io.millrace.wire.LastAdministratorField;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.jspecify.annotations.Nullable;

/// AlterUserScramCredentials, version 0: creates users, changes their passwords, and deletes them.
///
/// The client sends a hash of the password. The keys for the metadata are computed here, so that the hash, which
/// is as good as the password, is not stored or sent on.
public final class AlterScramCredentialsHandler
        implements ApiHandler<AlterUserScramCredentialsRequestData, AlterUserScramCredentialsResponseData> {

    private static final int MIN_ITERATIONS = 4_096;

    /// Kafka's limit. More iterations would keep the controller and clients busy for long.
    private static final int MAX_ITERATIONS = 16_384;

    /// Clients send a few dozen bytes. Every node keeps the salt in its heap.
    private static final int MAX_SALT_BYTES = 1_024;

    /// What Java puts in place of bytes that are not valid in the encoding of its locale.
    private static final int UNDECODABLE = 0xFFFD;

    private final Quorum quorum;
    private final MetadataBarrier barrier;
    private final LastAdministratorCheck lastAdministrator;

    public AlterScramCredentialsHandler(
            Quorum quorum, MetadataBarrier barrier, LastAdministratorCheck lastAdministrator) {
        this.quorum = quorum;
        this.barrier = barrier;
        this.lastAdministrator = lastAdministrator;
    }

    /// The changes of a request, by user. A user that is named twice is not changed.
    private static final class Changes {
        private final Map<String, ScramChange> valid = new LinkedHashMap<>();
        private final Map<String, AlteredScram> refused = new LinkedHashMap<>();

        /// @param upsertion null for a deletion
        void add(String user, byte mechanism, @Nullable ScramCredentialUpsertion upsertion) {
            if (refused.containsKey(user)) return;
            if (valid.remove(user) != null) {
                refuse(
                        user,
                        Errors.DUPLICATE_RESOURCE,
                        "A user credential cannot be altered twice in the same request");
            } else if (user.isEmpty()) {
                refuse(user, Errors.UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
            } else if (ScramMechanism.fromType(mechanism) == ScramMechanism.UNKNOWN) {
                refuse(user, Errors.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism");
            } else {
                var refusal = upsertion == null ? "" : refusal(upsertion);
                var name = ScramMechanism.fromType(mechanism).mechanismName();
                if (!refusal.isEmpty()) refuse(user, Errors.UNACCEPTABLE_CREDENTIAL, refusal);
                else
                    valid.put(
                            user,
                            new ScramChange(
                                    new ScramUser(user, name), upsertion == null ? null : credential(upsertion)));
            }
        }

        void refuse(String user, Errors code, String message) {
            refused.put(user, new AlteredScram(user, code, message));
        }
    }

    @Override
    public Promise<AlterUserScramCredentialsResponseData> handle(
            RequestContext context, AlterUserScramCredentialsRequestData request) {
        var changes = new Changes();
        for (var deletion : request.deletions()) changes.add(deletion.name(), deletion.mechanism(), null);
        for (var upsertion : request.upsertions()) changes.add(upsertion.name(), upsertion.mechanism(), upsertion);
        if (!LastAdministratorField.isIn(request)) refuseLastAdministrator(context.image(), changes);
        LastAdministratorField.userInQuestion(request)
                .filter(user -> lastAdministrator.isUser(context.image(), user))
                .ifPresent(user -> refuseAsLast(user, changes));
        var refused = List.copyOf(changes.refused.values());
        if (changes.valid.isEmpty()) return Promise.completed(response(context, refused));
        var command = new AlterScramCredentials(List.copyOf(changes.valid.values()));
        return quorum.submit(command, context.shard().loop(), context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> {
                    var all = new ArrayList<>(results(command, result));
                    all.addAll(refused);
                    return response(context, all);
                });
    }

    /// Refuses to delete the last administrator. All other changes are made.
    private void refuseLastAdministrator(ClusterImage image, Changes changes) {
        var deleted = changes.valid.values().stream()
                .filter(change -> change.credential() == null)
                .map(ScramChange::user)
                .toList();
        if (deleted.isEmpty() || !lastAdministrator.isAmong(image, new HashSet<>(deleted))) return;
        // without the first `few` there is still an administrator, without the first `many` there is none
        int few = 0;
        int many = deleted.size();
        while (many - few > 1) {
            int middle = (few + many) / 2;
            if (lastAdministrator.isAmong(image, new HashSet<>(deleted.subList(0, middle)))) many = middle;
            else few = middle;
        }
        refuseAsLast(deleted.get(many - 1).name(), changes);
    }

    private static void refuseAsLast(String last, Changes changes) {
        changes.valid.remove(last);
        changes.refuse(
                last,
                Errors.POLICY_VIOLATION,
                ("Without user %s nobody could change users and ACLs: make another administrator first, or confirm it "
                                + "with: millrace user delete %s --last-administrator")
                        .formatted(last, shellWord(last)));
    }

    private static String refusal(ScramCredentialUpsertion upsertion) {
        if (upsertion.name().indexOf('\0') >= 0) return "Nobody can log in with a name that has the character NUL";
        if (upsertion.name().indexOf(UNDECODABLE) >= 0)
            return "The name has bytes that the client could not decode: run it with LC_ALL=C.UTF-8";
        if (upsertion.saltedPassword().length == 0) return "The hash of the password is empty";
        if (upsertion.salt().length > MAX_SALT_BYTES) return "The salt is longer than " + MAX_SALT_BYTES + " bytes";
        if (upsertion.saltedPassword().length > MAX_SALT_BYTES) return "The hash of the password is too long";
        if (upsertion.iterations() > MAX_ITERATIONS) return "Too many iterations";
        return upsertion.iterations() < MIN_ITERATIONS ? "Too few iterations" : "";
    }

    private static ScramCredential credential(ScramCredentialUpsertion upsertion) {
        try {
            var mechanism = ScramMechanism.fromType(upsertion.mechanism());
            var formatter = new ScramFormatter(SaslMechanisms.scram(mechanism.mechanismName()));
            var clientKey = formatter.clientKey(upsertion.saltedPassword());
            return ScramCredential.of(
                    upsertion.salt(),
                    formatter.storedKey(clientKey),
                    formatter.serverKey(upsertion.saltedPassword()),
                    upsertion.iterations());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the password hash of a user cannot be used", e);
        }
    }

    /// The results of the users that the controller has decided on.
    private static List<AlteredScram> results(AlterScramCredentials command, ControllerResponse response) {
        return switch (response) {
            case ScramAltered(var users) -> users;
            case Refused(var code, var message) ->
                command.changes().stream()
                        .map(change -> new AlteredScram(change.user().name(), code, message))
                        .toList();
            default -> throw new IllegalStateException("unexpected response of the controller: " + response);
        };
    }

    private static AlterUserScramCredentialsResponseData response(RequestContext context, List<AlteredScram> users) {
        var response = new AlterUserScramCredentialsResponseData();
        for (var user : users)
            response.results()
                    .add(new AlterUserScramCredentialsResult()
                            .setUser(user.user())
                            .setErrorCode(context.countError(user.code()).code())
                            .setErrorMessage(ErrorMessages.shorten(user.message())));
        return response;
    }
}
