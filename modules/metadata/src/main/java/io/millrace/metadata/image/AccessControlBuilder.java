package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import io.millrace.model.access.Acl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;

/// Builds the access control of the next image. Credentials and quotas can be hundreds of thousands at a start, so
/// it collects them, and adds them together.
final class AccessControlBuilder {

    private static final PersistentTreeMap<String, Double> NO_LIMITS = PersistentTreeMap.empty();

    /// Without the collected changes.
    private AccessControlImage built;

    private final List<Map.Entry<ScramUser, ScramCredential>> credentials = new ArrayList<>();
    private final List<MetadataRecord.QuotaSet> limits = new ArrayList<>();

    /// By how much `built` has grown; see [SettingsMemory].
    private long addedBytes;

    AccessControlBuilder(AccessControlImage before) {
        this.built = before;
    }

    void setCredential(ScramUser user, ScramCredential credential) {
        unfollow(user);
        credentials.add(Map.entry(user, credential));
    }

    /// A user whose password is changed here no longer follows backups.
    private void unfollow(ScramUser user) {
        if (built.followedUsers().containsKey(user.name()))
            built = built.withFollowedUsers(built.followedUsers().without(user.name()));
    }

    void follow(String user) {
        built = built.withFollowedUsers(built.followedUsers().with(user, true));
    }

    void unsetCredential(ScramUser user) {
        unfollow(user);
        long removedBytes = passwordBytes(build(), user);
        addedBytes -= removedBytes;
        change(access -> access.withScramCredentials(
                access.scramCredentials().without(user),
                access.firstCredentials().without(user)));
    }

    void setQuota(MetadataRecord.QuotaSet limit) {
        limits.add(limit);
    }

    /// Removes an entity without limits: a snapshot would not contain it, so the image must not either.
    void unsetQuota(QuotaEntity entity, String name) {
        var quotas = build().quotas();
        var rest = limitsOf(entity).without(name);
        addedBytes += (rest.size() - limitsOf(entity).size()) * SettingsMemory.ofLimit(entity);
        built = built.withQuotas(rest.isEmpty() ? quotas.without(entity) : quotas.with(entity, rest));
    }

    void addAcl(Uuid id, Acl acl) {
        removeAcl(id);
        addedBytes += SettingsMemory.ofAcl(acl);
        built = built.with(built.acls().with(id, acl));
    }

    /// Does nothing if there is no such ACL.
    void removeAcl(Uuid id) {
        var acl = built.acls().byId().get(id);
        if (acl == null) return;
        addedBytes -= SettingsMemory.ofAcl(acl);
        built = built.with(built.acls().without(id));
    }

    /// By how much the heap for access control has grown, after [#build].
    long addedBytes() {
        return addedBytes;
    }

    /// Any other change, after the changes so far.
    void change(UnaryOperator<AccessControlImage> change) {
        built = change.apply(build());
    }

    /// The result of the changes so far.
    AccessControlImage build() {
        if (!credentials.isEmpty()) addCredentials();
        if (!limits.isEmpty()) built = built.withQuotas(built.quotas().withAll(changedQuotas()));
        credentials.clear();
        limits.clear();
        return built;
    }

    private void addCredentials() {
        var latest = new HashMap<ScramUser, ScramCredential>();
        for (var change : credentials) latest.put(change.getKey(), change.getValue());
        latest.forEach((user, credential) ->
                addedBytes += SettingsMemory.ofPassword(user, credential) - passwordBytes(built, user));
        built = built.withScramCredentials(built.scramCredentials().withAll(credentials), firstCredentials());
    }

    private static long passwordBytes(AccessControlImage image, ScramUser user) {
        var credential = image.scramCredentials().get(user);
        return credential == null ? 0 : SettingsMemory.ofPassword(user, credential);
    }

    /// A user that gets a new password keeps its first credential.
    private PersistentTreeMap<ScramUser, ScramCredential> firstCredentials() {
        var all = built.firstCredentials();
        for (var change : credentials) {
            var first = built.firstCredential(change.getKey());
            if (first != null) all = all.with(change.getKey(), first);
        }
        return all;
    }

    /// The sort is stable, so the changes of an entity stay in their order.
    private List<Map.Entry<QuotaEntity, Map<String, Double>>> changedQuotas() {
        limits.sort(Comparator.comparing(MetadataRecord.QuotaSet::entity));
        var changed = new ArrayList<Map.Entry<QuotaEntity, Map<String, Double>>>();
        int next = 0;
        while (next < limits.size()) {
            var entity = limits.get(next).entity();
            var ofEntity = limitsOf(entity);
            int limitsBefore = ofEntity.size();
            do {
                var set = limits.get(next++);
                ofEntity = ofEntity.with(set.name(), set.limit());
            } while (next < limits.size() && limits.get(next).entity().compareTo(entity) == 0);
            addedBytes += (ofEntity.size() - limitsBefore) * SettingsMemory.ofLimit(entity);
            changed.add(Map.entry(entity, ofEntity));
        }
        return changed;
    }

    private PersistentTreeMap<String, Double> limitsOf(QuotaEntity entity) {
        return NO_LIMITS.withAll(built.quotas().getOrDefault(entity, NO_LIMITS).entrySet());
    }
}
