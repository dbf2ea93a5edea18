package io.millrace.cli.apply;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.AccessControl;
import io.millrace.client.security.Acls;
import io.millrace.client.security.Users;
import io.millrace.model.access.Acl;
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The list `users`. The file says where a password is, and never has the password.
final class UserSection implements Section {

    private static final String FILE = "password-file";
    private static final String VARIABLE = "password-env";

    /// @param password null if the entry names none, or its variable is not set
    private record Wanted(
            Entry entry, String name, @Nullable String password) {}

    private final AppliedFiles files;
    private final AclSection declaredAcls;
    private final PasswordCheck passwordCheck;
    private final Map<String, Wanted> wanted = new LinkedHashMap<>();

    UserSection(
            AppliedFiles files, AclSection declaredAcls, Map<String, String> environment, PasswordCheck passwordCheck)
            throws CommandException {
        this.files = files;
        this.declaredAcls = declaredAcls;
        this.passwordCheck = passwordCheck;
        for (var entry : files.entries("users")) {
            if (entry.has("password"))
                throw entry.invalid(
                        "password", "a password does not belong in this file; use password-file or password-env");
            entry.allow(List.of("name", FILE, VARIABLE));
            var name = entry.required("name");
            if (wanted.put(name, new Wanted(entry, name, password(entry, environment))) != null)
                throw entry.invalid("user %s is listed twice".formatted(name));
        }
    }

    private static @Nullable String password(Entry entry, Map<String, String> environment) throws CommandException {
        if (entry.has(FILE) && entry.has(VARIABLE))
            throw entry.invalid("a user has either password-file or password-env");
        String password = null;
        if (entry.has(FILE)) password = entry.fileText(FILE).lines().findFirst().orElse("");
        if (entry.has(VARIABLE)) password = environment.get(entry.required(VARIABLE));
        var weakness = Optional.ofNullable(password).flatMap(Users::weaknessOf);
        if (weakness.isPresent()) throw entry.invalid(weakness.get());
        return password;
    }

    /// The user that runs the command is the last: it cannot connect again after its password has changed.
    @Override
    public void plan(Changes changes) throws Exception {
        if (wanted.isEmpty()) return;
        var users = Users.read(changes.kafka());
        for (var user : wanted.values())
            changes.claims()
                    .declare(
                            user.entry(),
                            OwnedObject.user(user.name()),
                            users.mechanisms().containsKey(user.name()),
                            Set.of());
        var self = changes.kafka().user();
        for (var user : wanted.values().stream()
                .sorted(Comparator.comparing(each -> self.equals("User:" + each.name())))
                .toList()) changes.add(user.entry(), () -> plan(users, user));
    }

    private Plan plan(Users users, Wanted user) throws Exception {
        var name = user.name();
        var password = user.password();
        var variable = user.entry().text(VARIABLE);
        if (!users.mechanisms().containsKey(name)) {
            if (password != null) return users.create(name, password, null);
            throw CommandException.usage("the new user %s needs a password: %s"
                    .formatted(
                            name, variable == null ? "add password-file or password-env" : variable + " is not set"));
        }
        if (password == null) return variable == null ? Plan.of() : unchanged(name, variable + " is not set");
        return switch (passwordCheck.run(name, password, users.mechanismNames(name))) {
            case SAME -> Plan.of();
            case DIFFERENT -> users.setPassword(name, password);
            case UNKNOWN ->
                unchanged(
                        name,
                        "comparing it needs a listener with passwords; to change it: millrace user password "
                                + shellWord(name));
        };
    }

    private static Plan unchanged(String user, String reason) {
        return new Plan(List.of(), List.of("the password of %s stays: %s".formatted(user, reason)));
    }

    @Override
    public void prune(Changes changes) throws Exception {
        if (!files.has("users")) return;
        var users = Users.read(changes.kafka());
        var claims = changes.claims();
        var acls = Acls.readIfEnabled(changes.kafka());
        for (var name : users.mechanisms().keySet()) {
            var user = OwnedObject.user(name);
            if (wanted.containsKey(name) || !claims.mayPrune("users", user)) continue;
            var self = changes.kafka().user();
            if (self.equals("User:" + name)) changes.warn("user %s stays: it runs this command".formatted(name));
            else {
                var permissions = permissionsToDelete(changes, name, acls);
                changes.prune(
                        List.of(user),
                        AccessControl.keepClosed(changes.kafka(), permissions)
                                .then(users.delete(name, permissions, self, false)));
            }
        }
    }

    /// A permission that a file declares stays, because the next run of that file would add it again. The list `acls`
    /// prunes the permissions of its own owner itself.
    private List<Acl> permissionsToDelete(Changes changes, String user, List<Acl> acls) {
        var claims = changes.claims();
        var deleted = new ArrayList<Acl>();
        for (var acl : acls) {
            if (!acl.isAllowing() || !acl.principal().equals("User:" + user)) continue;
            var owner = claims.ownerOf(OwnedObject.acl(acl));
            boolean isDeclared = declaredAcls.declares(acl);
            if (!isDeclared && claims.mayPrune("acls", OwnedObject.acl(acl))) continue;
            if (isDeclared || !(owner.isEmpty() || owner.equals(claims.ownerOf(OwnedObject.user(user)))))
                changes.warn("'%s' stays for a new user of that name: a cluster file declares it".formatted(acl));
            else deleted.add(acl);
        }
        return deleted;
    }

    /// Each user gets a variable of its own, also if names differ only in case or punctuation.
    static List<?> export(RequestSender kafka, Selection selection) throws IOException, InterruptedException {
        var entries = new ArrayList<Object>();
        var variables = new HashSet<String>();
        for (var name : Users.read(kafka).mechanisms().keySet()) {
            if (!selection.includes(OwnedObject.user(name))) continue;
            var variable = "PASSWORD_" + name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
            while (!variables.add(variable)) variable += "_";
            entries.add(ClusterFile.entry("name", name, VARIABLE, variable));
        }
        return entries;
    }
}
