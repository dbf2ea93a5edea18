package io.millrace.metadata.image;

import io.millrace.config.GroupSettings;
import io.millrace.model.PersistentTreeMap;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import org.jspecify.annotations.Nullable;

/// Builds the owners of the next image.
///
/// Invariant: the record that deletes an object or a setting also ends its ownership. So a user who creates it
/// again inherits no owner. Subjects are not in the metadata, and the registry ends their ownership.
final class OwnersBuilder {

    private PersistentTreeMap<OwnedObject, Ownership> owners;

    OwnersBuilder(PersistentTreeMap<OwnedObject, Ownership> before) {
        this.owners = before;
    }

    void set(OwnedObject object, @Nullable Ownership ownership) {
        owners = ownership == null ? owners.without(object) : owners.with(object, ownership);
    }

    void remove(OwnedObject object) {
        owners = owners.without(object);
    }

    /// The isolation level is the setting that makes a share group a queue.
    void onConfigUnset(ConfigResource resource, String setting) {
        if (resource.kind() == ConfigResource.Kind.TOPIC) removeSetting(OwnedObject.topic(resource.name()), setting);
        if (resource.kind() == ConfigResource.Kind.GROUP && setting.equals(GroupSettings.SHARE_ISOLATION.name()))
            remove(OwnedObject.queue(resource.name()));
    }

    /// A quota is nothing but its limits, so it goes with the last limit of its owner.
    void onQuotaUnset(QuotaEntity entity, String limit, AccessControlImage after) {
        var quota = OwnedObject.quota(entity.parts());
        removeSetting(quota, limit);
        var ownership = owners.get(quota);
        if (ownership != null
                && (ownership.settings().isEmpty() || !after.quotas().containsKey(entity))) remove(quota);
    }

    void onScramUnset(String user, AccessControlImage after) {
        if (after.passwordsOfUser(user).isEmpty()) remove(OwnedObject.user(user));
    }

    private void removeSetting(OwnedObject object, String setting) {
        var ownership = owners.get(object);
        if (ownership != null) set(object, ownership.retaining(name -> !name.equals(setting)));
    }

    PersistentTreeMap<OwnedObject, Ownership> build() {
        return owners;
    }
}
