package io.millrace.metadata.rights;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.access.AccessRules;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Whether a node limits its clients, and by which rules. That follows from the settings with which the node was
/// started, and from the [AccessControlMode] of the cluster, so it can change while the node runs.
///
/// @param configured the rules that the settings give, without the administrators of the cluster
public record AccessPolicy(Authorizer authorizer, AccessRules configured) {

    /// What `authorizer.class.name` says. Where it is given, it keeps the meaning that it has in Kafka.
    public enum Authorizer {
        /// The cluster decides.
        UNSET,
        ON,
        /// The empty value, with which a locked-out administrator gets back in.
        OFF
    }

    /// That of a node without settings for access control.
    public static final AccessPolicy DEFAULT = of(ConfigValues.EMPTY);

    /// @param startup the settings with which the node was started
    public static AccessPolicy of(ConfigValues startup) {
        var given = startup.get(AccessSettings.AUTHORIZER).isEmpty() ? Authorizer.OFF : Authorizer.ON;
        return new AccessPolicy(
                startup.isSet(AccessSettings.AUTHORIZER.name()) ? given : Authorizer.UNSET,
                AccessSettings.rulesIfEnabled(startup));
    }

    /// That of a node whose settings turn access control on.
    public static AccessPolicy enforcing(AccessRules rules) {
        return new AccessPolicy(Authorizer.ON, rules);
    }

    /// Whether clients may do only what the [#rules] allow. Takes no time.
    public boolean isEnforced(ClusterImage image) {
        return switch (authorizer) {
            case UNSET -> image.accessControl().mode().isEnforced();
            case ON -> true;
            case OFF -> false;
        };
    }

    /// Whether ACLs can be listed and changed.
    public boolean hasAcls(ClusterImage image) {
        return isEnforced(image)
                || (authorizer == Authorizer.UNSET
                        && image.accessControl().mode().equals(AccessControlMode.PREPARING));
    }

    /// The rules for clients; null if they may do everything.
    public @Nullable AccessRules rules(ClusterImage image) {
        return isEnforced(image) ? rulesIn(image.accessControl()) : null;
    }

    /// The rules that this node has if it limits its clients in a cluster with these users and this mode.
    public AccessRules rulesIn(AccessControlImage access) {
        return rulesIn(access, access.mode());
    }

    /// The same for another mode. An administrator counts only while it is a stored user: otherwise its name may
    /// be that of anybody with a certificate or a Kerberos ticket.
    public AccessRules rulesIn(AccessControlImage access, AccessControlMode mode) {
        var administrators =
                mode.administrators().stream().filter(access::hasPassword).toList();
        if (configured.superUsers().containsAll(administrators)) return configured;
        var superUsers = new LinkedHashSet<>(configured.superUsers());
        superUsers.addAll(administrators);
        return new AccessRules(superUsers, configured.allowsResourcesWithoutAcl());
    }

    /// What the cluster adds to the settings of this node, under Kafka's names: tools read from these settings
    /// whether there is access control.
    public Map<String, String> impliedSettings(ClusterImage image) {
        var mode = image.accessControl().mode();
        if (!mode.isEnforced() || authorizer == Authorizer.OFF) return Map.of();
        var settings = new HashMap<String, String>();
        if (authorizer == Authorizer.UNSET)
            settings.put(AccessSettings.AUTHORIZER.name(), AccessSettings.STANDARD_AUTHORIZER);
        var rules = rulesIn(image.accessControl());
        if (!rules.equals(configured))
            settings.put(AccessSettings.SUPER_USERS.name(), String.join(";", rules.superUsers()));
        return settings;
    }
}
