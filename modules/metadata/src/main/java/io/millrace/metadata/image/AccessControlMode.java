package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import java.util.List;

/// What the metadata says about access control. It applies to every node that has no `authorizer.class.name`.
///
/// @param administrators principals that may do everything, in addition to `super.users`; empty unless
///                       [Stage#ENFORCED]
public record AccessControlMode(Stage stage, List<String> administrators) {

    /// A cluster only moves on to a later stage. The order is stored, so it never changes.
    public enum Stage {
        /// Only the settings of each node decide.
        UNSET,
        /// ACLs can be added, and have no effect yet.
        PREPARING,
        ENFORCED
    }

    public static final AccessControlMode UNSET = new AccessControlMode(Stage.UNSET, List.of());
    public static final AccessControlMode PREPARING = new AccessControlMode(Stage.PREPARING, List.of());

    /// The user that a new cluster creates.
    public static final String ADMIN = "admin";

    /// The mode of a cluster that has the user [#ADMIN].
    public static final AccessControlMode WITH_ADMIN =
            new AccessControlMode(Stage.ENFORCED, List.of(ScramUser.PRINCIPAL_PREFIX + ADMIN));

    public AccessControlMode {
        administrators = List.copyOf(administrators);
    }

    /// The mode after access control is turned on. Without the user [#ADMIN], its name may be that of anybody with a
    /// certificate or a Kerberos ticket, so then only `super.users` and ACLs make administrators.
    public static AccessControlMode enforcedIn(AccessControlImage access) {
        if (access.mode().isEnforced()) return access.mode();
        return access.passwordsOfUser(ADMIN).isEmpty() ? new AccessControlMode(Stage.ENFORCED, List.of()) : WITH_ADMIN;
    }

    public boolean isEnforced() {
        return stage == Stage.ENFORCED;
    }

    /// Writes the fields, for records and commands.
    public void write(FieldWriter out) {
        out.choice(stage, List.of(Stage.values()));
        out.list(administrators, out::text);
    }

    /// Reads what [#write] has written.
    public static AccessControlMode read(FieldReader in) {
        return new AccessControlMode(in.choice(List.of(Stage.values())), in.list(in::text));
    }
}
