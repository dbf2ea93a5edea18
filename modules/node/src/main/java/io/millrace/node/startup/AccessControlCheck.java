package io.millrace.node.startup;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.config.Listeners;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourceType;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks at startup whether the settings of this node for access control suit its cluster.
public final class AccessControlCheck {

    private static final Logger LOG = LoggerFactory.getLogger(AccessControlCheck.class);

    private AccessControlCheck() {}

    /// Whether neither the settings nor an ACL let anybody change the rights of others.
    static boolean hasNoAdministrator(ConfigValues values, ClusterImage image) {
        var rules = AccessPolicy.of(values).rules(image);
        if (rules == null || !rules.superUsers().isEmpty()) return false;
        var acls = image.accessControl().acls();
        var named = acls.ofType(ResourceType.CLUSTER).stream().map(Acl::principal);
        return Stream.concat(Stream.of(Acl.ANYONE), named).noneMatch(user -> rules.mayChangeRights(acls, user));
    }

    /// Warns if clients on other machines need no login although the cluster has users, as with a forgotten
    /// `--insecure`.
    public static void warnAboutOpenListeners(Listeners listeners, ConfigValues values, ClusterImage image) {
        var warning = openListeners(listeners, values, image);
        if (!warning.isEmpty()) LOG.warn("{}", warning);
    }

    /// The warning; empty if there is no reason for it.
    static String openListeners(Listeners listeners, ConfigValues values, ClusterImage image) {
        var open = listeners.withoutLogin(values);
        if (open.isEmpty() || image.accessControl().scramCredentials().isEmpty()) return "";
        return ("this cluster has users, but everybody can connect to %s without a login%s: start this node without "
                        + "--insecure (insecure.ok=true); http.insecure.ok=true opens only the HTTP port")
                .formatted(
                        String.join(", ", open.stream().map(Object::toString).toList()),
                        AccessPolicy.of(values).isEnforced(image) ? "" : " and do everything");
    }

    /// @param image the metadata after this node was activated
    /// @throws StartupException if this node cannot enforce the ACLs, or would not do so
    public static void check(ConfigValues values, ClusterImage image) throws StartupException {
        var problem = AccessSettings.problem(values);
        boolean hasAccessControl = AccessSettings.rules(values) != null;
        if (!image.level().includes(ClusterLevel.USERS)) {
            if (hasAccessControl)
                LOG.warn(
                        "authorizer.class.name has no effect yet: every client may do everything until you type "
                                + "'millrace cluster upgrade'{}",
                        problem.isEmpty() ? "" : "; before that, correct " + problem);
            return;
        }
        if (hasAccessControl && !problem.isEmpty()) throw StartupException.usage(problem);
        if (hasNoAdministrator(values, image))
            LOG.warn("nobody may change users and ACLs: set super.users, such as User:admin, and start the node again");
        boolean isTurnedOff = AccessPolicy.of(values).authorizer() == AccessPolicy.Authorizer.OFF;
        if (isTurnedOff && image.accessControl().mode().isEnforced())
            LOG.warn("the cluster has access control, but the clients of this node may do everything, because "
                    + "authorizer.class.name is set to nothing here");
        if (!hasAccessControl && image.accessControl().mode().equals(AccessControlMode.PREPARING))
            LOG.warn("the ACLs of the cluster have no effect on this node until you type 'millrace acl enable'");
        // ACLs that the metadata does not account for are enforced by the settings of the other nodes
        boolean hasAcls = !image.accessControl().acls().byId().isEmpty()
                && image.accessControl().mode().equals(AccessControlMode.UNSET);
        if (!hasAccessControl && !isTurnedOff && hasAcls)
            throw StartupException.usage(
                    "the cluster has ACLs, and this node would let every client do everything: set "
                            + "authorizer.class.name and super.users as on the other nodes, or allow it with --set authorizer.class.name=");
    }
}
