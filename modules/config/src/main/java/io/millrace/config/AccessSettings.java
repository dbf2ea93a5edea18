package io.millrace.config;

import io.millrace.model.access.AccessRules;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The settings for access control, under Kafka's names.
public final class AccessSettings {

    /// The value of [#AUTHORIZER] that turns access control on.
    public static final String STANDARD_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    /// What Kafka 3 has for clusters with ZooKeeper. It has the same rules.
    private static final String FORMER_AUTHORIZER = "kafka.security.authorizer.AclAuthorizer";

    public static final ConfigKey<String> AUTHORIZER = ConfigKey.ofString("authorizer.class.name", "")
            .doc("Turns on access control with ACLs: `" + STANDARD_AUTHORIZER
                    + "`. If it is not set, the cluster decides: see `millrace acl enable`. The empty value turns access "
                    + "control off on this node. Other classes cannot run here, so a node with one does not start.");

    public static final ConfigKey<String> SUPER_USERS = ConfigKey.ofString("super.users", "")
            .doc(
                    "Users who may do everything, beside the cluster's own `admin`. They are separated by semicolons, as in "
                            + "`User:anna;User:bill`.");

    public static final ConfigKey<Boolean> OPEN_WITHOUT_ACL = ConfigKey.ofBoolean(
                    "allow.everyone.if.no.acl.found", false)
            .doc("Whether everybody may use a topic, group or other resource for which there is no ACL.");

    /// Not a Kafka setting.
    public static final ConfigKey<String> GROUPS_CLAIM = ConfigKey.ofString("authorizer.groups.claim", "")
            .doc("The claim of tokens that lists the user's groups, such as `groups` or `realm_access.roles`. ACLs and "
                    + "super.users name a group as `Group:NAME`. If not set, users have no groups.");

    public static final List<ConfigKey<?>> ALL = List.of(AUTHORIZER, SUPER_USERS, OPEN_WITHOUT_ACL, GROUPS_CLAIM);

    private AccessSettings() {}

    /// The rules for clients; null if there is no access control.
    public static @Nullable AccessRules rules(ConfigValues values) {
        return values.get(AUTHORIZER).isEmpty() ? null : rulesIfEnabled(values);
    }

    /// The rules that these settings give if there is access control.
    public static AccessRules rulesIfEnabled(ConfigValues values) {
        return new AccessRules(parseUsers(values.get(SUPER_USERS)), values.get(OPEN_WITHOUT_ACL));
    }

    /// Why a node cannot control access with these settings; empty if it can.
    ///
    /// Not a limit on the values, because earlier releases accepted any text and did not use it. So it only
    /// matters in a cluster that can have ACLs.
    public static String problem(ConfigValues values) {
        var authorizer = values.get(AUTHORIZER);
        if (!Set.of("", STANDARD_AUTHORIZER, FORMER_AUTHORIZER).contains(authorizer))
            return "%s: '%s' cannot run here; use %s, or leave it out"
                    .formatted(AUTHORIZER.name(), authorizer, STANDARD_AUTHORIZER);
        for (var user : parseUsers(values.get(SUPER_USERS)))
            if (!isPrincipal(user))
                return "%s: '%s' must have a type, such as User:%s".formatted(SUPER_USERS.name(), user, user);
        return "";
    }

    private static Set<String> parseUsers(String text) {
        var users = new LinkedHashSet<String>();
        Arrays.stream(text.split(";"))
                .map(String::trim)
                .filter(user -> !user.isEmpty())
                .forEach(users::add);
        return users;
    }

    /// A principal has a type and a name, such as `User:anna`.
    private static boolean isPrincipal(String text) {
        int colon = text.indexOf(':');
        return colon > 0 && colon < text.length() - 1;
    }
}
