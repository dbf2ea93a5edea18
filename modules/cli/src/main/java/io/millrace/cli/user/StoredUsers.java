package io.millrace.cli.user;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.LastAdministratorOption;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;

/// The users of a cluster. Each has a password for one or both mechanisms of SCRAM.
final class StoredUsers {

    /// Takes a client a few milliseconds at each login, and somebody who guesses passwords at each guess.
    private static final int ITERATIONS = 8_192;

    /// What new users get. Passwords for it work with PLAIN, too.
    private static final ScramMechanism DEFAULT_MECHANISM = ScramMechanism.SCRAM_SHA_512;

    private final Admin admin;
    private final SortedMap<String, List<ScramMechanism>> mechanisms = new TreeMap<>();

    private StoredUsers(Admin admin) {
        this.admin = admin;
    }

    static StoredUsers read(Admin admin) throws Exception {
        var users = new StoredUsers(admin);
        AdminCommand.await(admin.describeUserScramCredentials().all())
                .forEach((name, user) -> users.mechanisms.put(
                        name,
                        user.credentialInfos().stream()
                                .map(ScramCredentialInfo::mechanism)
                                .toList()));
        return users;
    }

    /// The mechanisms of each user, sorted by name.
    Map<String, List<ScramMechanism>> mechanisms() {
        return mechanisms;
    }

    void requireExisting(String name) throws CommandException {
        if (!mechanisms.containsKey(name))
            throw CommandException.notFound("there is no user " + name, "list the users with: millrace user list");
    }

    /// Sets the password for every mechanism that the user has, so that the old one is of no use any more.
    void setPassword(String name, String password) throws Exception {
        change(
                mechanisms.getOrDefault(name, List.of(DEFAULT_MECHANISM)),
                mechanism -> alter(new UserScramCredentialUpsertion(
                        name, new ScramCredentialInfo(mechanism, ITERATIONS), password)),
                "the password of %s is still the old one for ".formatted(name));
    }

    /// @param isConfirmed whether the last administrator may be deleted
    void delete(String name, boolean isConfirmed) throws Exception {
        change(
                mechanisms.getOrDefault(name, List.of()),
                mechanism -> {
                    if (isConfirmed) deleteConfirmed(name, mechanism);
                    else alter(new UserScramCredentialDeletion(name, mechanism));
                },
                "%s can still log in with ".formatted(name));
    }

    @FunctionalInterface
    private interface Change {
        void make(ScramMechanism mechanism) throws Exception;
    }

    /// Changes one mechanism after the other, because a request may change a user only once. If it ends early, the
    /// same command can be typed again: this client can still log in as before.
    ///
    /// @param remaining what is still true for the mechanisms that were not changed
    private void change(List<ScramMechanism> all, Change change, String remaining) throws Exception {
        var ordered = ownLast(all, ownMechanism());
        for (int i = 0; i < ordered.size(); i++) {
            try {
                change.make(ordered.get(i));
            } catch (ApiException | IOException e) {
                if (i == 0) throw e;
                var unchanged = ordered.subList(i, ordered.size()).stream()
                        .map(ScramMechanism::mechanismName)
                        .collect(Collectors.joining(", "));
                throw new CommandException(
                        ExitCode.FAILED,
                        remaining + unchanged + ": " + ErrorExplanation.messageOf(e),
                        "type the same command again to complete it",
                        e);
            }
        }
    }

    /// The mechanisms with that of this client at the end. Its own password may be the one that changes, and it
    /// may have to log in again before all are changed.
    static List<ScramMechanism> ownLast(List<ScramMechanism> all, String own) {
        return all.stream()
                .sorted(Comparator.comparing(
                        mechanism -> mechanism.mechanismName().equals(own)))
                .toList();
    }

    /// PLAIN uses the password of the default mechanism, if there is one.
    private String ownMechanism() {
        var own = admin instanceof ClusterAdmin client ? client.config().getString(SaslConfigs.SASL_MECHANISM) : "";
        return own.startsWith("SCRAM-") ? own : DEFAULT_MECHANISM.mechanismName();
    }

    private void alter(UserScramCredentialAlteration alteration) throws Exception {
        AdminCommand.await(admin.alterUserScramCredentials(List.of(alteration)).all());
    }

    private void deleteConfirmed(String name, ScramMechanism mechanism) throws Exception {
        var deletion = new ScramCredentialDeletion().setName(name).setMechanism(mechanism.type());
        var request = new AlterUserScramCredentialsRequest.Builder(
                        new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion)))
                .build();
        var response = (AlterUserScramCredentialsResponse) LastAdministratorOption.send(admin, request);
        var result = response.data().results().getFirst();
        var code = Errors.forCode(result.errorCode());
        if (code != Errors.NONE) throw code.exception(result.errorMessage());
    }
}
