package io.millrace.client.security;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.model.ScramPasswords;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.wire.LastAdministratorField;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/// The users that log in with a password, and the plans that change them. The cluster gets only what SCRAM derives
/// from a password.
///
/// @param mechanisms of each user. The client's own mechanism is the last, so that a user whose change of its own
///                   password is interrupted can still log in as before
public record Users(SortedMap<String, List<ScramMechanism>> mechanisms) {

    private static final int MIN_PASSWORD_LENGTH = 8;

    private static final Pattern INVISIBLE = Pattern.compile("^\\h|\\h$|[\\v\\p{Cc}\\p{Cf}]");

    /// Takes a client a few milliseconds at each login, and somebody who guesses passwords at each guess.
    private static final int ITERATIONS = 8_192;

    /// What new users get. Passwords for it work with PLAIN, too.
    private static final ScramMechanism DEFAULT_MECHANISM = ScramMechanism.SCRAM_SHA_512;

    /// The prefix of a new user.
    ///
    /// @param diskLimit bytes for all topics with the prefix; null leaves the quota as it is
    public record Tenant(String prefix, @Nullable Long diskLimit) {}

    public static Users read(RequestSender kafka) throws IOException, InterruptedException {
        return read(kafka, new DescribeUserScramCredentialsRequestData().setUsers(null));
    }

    /// Only this user, if it exists. That is enough for a change of the user.
    public static Users read(RequestSender kafka, String name) throws IOException, InterruptedException {
        var user = new DescribeUserScramCredentialsRequestData.UserName().setName(name);
        return read(kafka, new DescribeUserScramCredentialsRequestData().setUsers(List.of(user)));
    }

    private static Users read(RequestSender kafka, DescribeUserScramCredentialsRequestData request)
            throws IOException, InterruptedException {
        var response = kafka.send(Call.of(request));
        ClientException.check(response.errorCode(), response.errorMessage(), "the users");
        var users = new TreeMap<String, List<ScramMechanism>>();
        for (var user : response.results()) {
            if (user.errorCode() == Errors.RESOURCE_NOT_FOUND.code()) continue;
            ClientException.check(user.errorCode(), user.errorMessage(), "user " + user.user());
            var mechanisms = user.credentialInfos().stream()
                    .map(each -> each.mechanism() == DEFAULT_MECHANISM.type()
                            ? DEFAULT_MECHANISM
                            : ScramMechanism.SCRAM_SHA_256)
                    .toList();
            users.put(user.user(), ownLast(mechanisms, kafka.saslMechanism()));
        }
        return new Users(users);
    }

    /// PLAIN uses the password of the default mechanism.
    static List<ScramMechanism> ownLast(List<ScramMechanism> all, String own) {
        var last = Objects.requireNonNullElse(ScramMechanism.forMechanismName(own), DEFAULT_MECHANISM);
        return all.stream().sorted(Comparator.comparing(last::equals)).toList();
    }

    /// Why a password is not good enough.
    public static Optional<String> weaknessOf(String password) {
        if (password.length() >= MIN_PASSWORD_LENGTH) return Optional.empty();
        return Optional.of("the password has %d characters; it needs at least %d"
                .formatted(password.length(), MIN_PASSWORD_LENGTH));
    }

    /// Why a new user cannot have this name: it could not log in everywhere, or ACLs would mean somebody else by it.
    public static Optional<String> problemOfName(String name) {
        if (name.isBlank()) return Optional.of("the name of the user is missing");
        if (INVISIBLE.matcher(name).find())
            return Optional.of("the name of a user cannot begin or end with a space, or have invisible characters");
        if (name.contains(":"))
            return Optional.of("the name of a user cannot have a colon: HTTP clients could not log in");
        if (name.contains("*"))
            return Optional.of("the name of a user cannot have a *: in ACLs it stands for all users");
        if (name.equals("ANONYMOUS"))
            return Optional.of("ANONYMOUS is the name of all clients that have not logged in");
        return Optional.empty();
    }

    /// The password is the last step, so the user never has a permission without its limit.
    public Plan create(String name, String password, @Nullable Tenant tenant) throws ClientException {
        requireFree(name, tenant);
        var problem = problemOfName(name);
        if (problem.isPresent()) throw new ClientException(new Failure.Refused(Errors.INVALID_REQUEST, problem.get()));
        var steps = new ArrayList<Step>();
        var warnings = new ArrayList<String>();
        if (tenant != null) {
            var limit = tenant.diskLimit();
            if (limit != null)
                steps.add(new Quotas.Change(
                        Quotas.Entity.ofPrefix(tenant.prefix()), Map.of(Quotas.DISK_BYTES, limit.doubleValue())));
            steps.add(new Acls.Create(TenantRights.acls(name, tenant.prefix()), false));
            var warning = TenantRights.warning(tenant.prefix());
            if (!warning.isEmpty()) warnings.add(warning);
        }
        steps.add(new SetPassword(name, DEFAULT_MECHANISM, new Password(password)));
        return new Plan(steps, warnings);
    }

    /// Sets the password for every mechanism of the user, so that the old password is of no use any more.
    public Plan setPassword(String name, String password) throws ClientException {
        return Plan.of(require(name).stream()
                .map(mechanism -> new SetPassword(name, mechanism, new Password(password)))
                .toList());
    }

    /// Deletes a user and its permissions, which the next user of that name must not inherit. They end first, so that
    /// an interrupted deletion can be repeated. Denials stay: the name may also be that of a certificate or a
    /// ticket.
    ///
    /// @param acls       of the user
    /// @param sender     the principal that runs the plan
    /// @param mayLockOut whether the last administrator may be deleted
    public Plan delete(String name, List<Acl> acls, String sender, boolean mayLockOut) throws ClientException {
        var steps = new ArrayList<Step>();
        var permissions = acls.stream().filter(Acl::isAllowing).toList();
        if (!permissions.isEmpty()) steps.add(new Acls.Delete(permissions, mayLockOut));
        for (var mechanism : require(name)) steps.add(new DeletePassword(name, mechanism, mayLockOut));
        if (sender.equals("User:" + name) && permissions.stream().anyMatch(Users::makesAdministrator))
            throw new ClientException(
                    new Failure.Refused(
                            Errors.INVALID_REQUEST,
                            "a user cannot delete itself with its ACLs: it would lose the permission to finish; ask another administrator"));
        return Plan.of(steps);
    }

    private static boolean makesAdministrator(Acl permission) {
        return permission.resources().type() == ResourceType.CLUSTER
                && (permission.operation() == Operation.ALTER || permission.operation() == Operation.ALL);
    }

    public List<String> mechanismNames(String name) {
        return mechanisms.getOrDefault(name, List.of()).stream()
                .map(ScramMechanism::mechanismName)
                .sorted()
                .toList();
    }

    /// The mechanisms of a user that must exist.
    public List<ScramMechanism> require(String name) throws ClientException {
        var found = mechanisms.get(name);
        if (found == null) throw new ClientException(new Failure.NoSuchUser(name));
        return found;
    }

    public void requireFree(String name, @Nullable Tenant tenant) throws ClientException {
        if (!mechanisms.containsKey(name)) return;
        var advice = tenant == null
                ? "change the password with: millrace user password " + shellWord(name)
                : "give it the prefix with: millrace acl allow %s tenant %s"
                        .formatted(shellWord(name), shellWord(tenant.prefix()));
        throw new ClientException(new Failure.Conflict("user %s exists".formatted(name), advice));
    }

    private record SetPassword(String user, ScramMechanism mechanism, Password password) implements Step {

        @Override
        public String description() {
            return "set the password of user %s (%s)".formatted(user, mechanism.mechanismName());
        }

        @Override
        public List<Permission> permissions() {
            return Acls.ALTER_CLUSTER;
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            try {
                var formatter = new ScramFormatter(mechanism);
                var salt = formatter.secureRandomBytes();
                var change = new ScramCredentialUpsertion()
                        .setName(user)
                        .setMechanism(mechanism.type())
                        .setIterations(ITERATIONS)
                        .setSalt(salt)
                        .setSaltedPassword(
                                formatter.hi(ScramPasswords.key(password.value(), formatter::hash), salt, ITERATIONS));
                send(kafka, new AlterUserScramCredentialsRequestData().setUpsertions(List.of(change)));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK does not support " + mechanism.mechanismName(), e);
            }
        }
    }

    private record DeletePassword(String user, ScramMechanism mechanism, boolean mayLockOut) implements Step {

        @Override
        public String description() {
            return "delete user %s (%s)".formatted(user, mechanism.mechanismName());
        }

        @Override
        public List<Permission> permissions() {
            return Acls.ALTER_CLUSTER;
        }

        @Override
        public void validate(RequestSender kafka) throws IOException, InterruptedException {
            if (!mayLockOut) send(kafka, LastAdministratorField.question(user));
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var request = new AlterUserScramCredentialsRequestData();
            request.deletions().add(new ScramCredentialDeletion().setName(user).setMechanism(mechanism.type()));
            if (mayLockOut) LastAdministratorField.add(request);
            send(kafka, request);
        }
    }

    private static void send(RequestSender kafka, AlterUserScramCredentialsRequestData request)
            throws IOException, InterruptedException {
        for (var result : kafka.send(Call.of(request)).results())
            ClientException.check(result.errorCode(), result.errorMessage(), "user " + result.user());
    }
}
