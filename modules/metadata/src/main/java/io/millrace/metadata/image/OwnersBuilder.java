package io.millrace.metadata.image;

import io.millrace.config.GroupSettings;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the owners of the next image.
///
/// Invariant: the record that deletes an object or a setting also ends its ownership. So a user who creates it
/// again inherits no owner. Subjects are not in the metadata, and the registry ends their ownership.
final class OwnersBuilder {

    private final BucketMap<OwnedObject, Ownership> before;
    private final Set<OwnedObject> removed = new LinkedHashSet<>();
    private final Map<OwnedObject, Ownership> changed = new LinkedHashMap<>();

    OwnersBuilder(BucketMap<OwnedObject, Ownership> before) {
        this.before = before;
    }

    void set(OwnedObject object, @Nullable Ownership ownership) {
        if (ownership == null) remove(object);
        else changed.put(object, ownership);
    }

    void remove(OwnedObject object) {
        changed.remove(object);
        if (before.containsKey(object)) removed.add(object);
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
        var ownership = changed.get(quota);
        if (ownership != null
                && (ownership.settings().isEmpty() || !after.quotas().containsKey(entity))) remove(quota);
    }

    void onScramUnset(String user, AccessControlImage after) {
        if (after.scramCredentials().keySet().stream()
                .noneMatch(other -> other.name().equals(user))) remove(OwnedObject.user(user));
    }

    private void removeSetting(OwnedObject object, String setting) {
        var ownership =
                changed.containsKey(object) || removed.contains(object) ? changed.get(object) : before.get(object);
        if (ownership != null) changed.put(object, ownership.retaining(name -> !name.equals(setting)));
    }

    BucketMap<OwnedObject, Ownership> build() {
        return before.with(removed, changed);
    }
}
