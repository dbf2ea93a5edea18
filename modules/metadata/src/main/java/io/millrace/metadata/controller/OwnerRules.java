package io.millrace.metadata.controller;

import io.millrace.config.GroupSettings;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.model.access.AclFilter;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides changes of owners. Only objects and settings that exist get an owner, which limits their number.
final class OwnerRules {

    /// The metadata does not tell which subjects exist. Further subjects are refused.
    static final int MAX_SUBJECTS = 20_000;

    /// For the names of subjects and files.
    private static final int MAX_NAME_CHARS = 500;

    private OwnerRules() {}

    static ControllerResult set(ClusterImage image, ConfigCommand.SetOwners command) {
        if (!image.level().includes(ClusterLevel.UNDO))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    ConfigChanges.needsUpgrade("An owner").message());
        var records = new ArrayList<MetadataRecord>();
        int subjects = image.owners().count(object -> object.kind().compareTo(OwnedObject.Kind.SUBJECT));
        for (var change : command.changes()) {
            var object = change.object();
            var present = image.owners().get(object);
            var problem = findProblem(change, present);
            if (!problem.isEmpty()) return ControllerResult.refused(Errors.INVALID_REQUEST, problem);
            var wanted = change.ownership();
            if (wanted != null) {
                var settings = settingsOf(object, image);
                if (settings == null)
                    return ControllerResult.refused(Errors.RESOURCE_NOT_FOUND, object + " does not exist");
                if (present == null && isSubject(object) && ++subjects > MAX_SUBJECTS)
                    return ControllerResult.refused(
                            Errors.POLICY_VIOLATION, "at most %d subjects can have an owner".formatted(MAX_SUBJECTS));
                wanted = wanted.retaining(settings::contains);
            }
            if (!Objects.equals(present, wanted)) records.add(new MetadataRecord.OwnerSet(object, wanted));
        }
        return ControllerResult.done(records);
    }

    /// Empty if the change is valid. A repeated change is valid.
    private static String findProblem(OwnerChange change, @Nullable Ownership present) {
        var object = change.object();
        var wanted = change.ownership();
        if (present != null
                && !present.owner().equals(change.previousOwner())
                && (wanted == null || !wanted.owner().equals(present.owner())))
            return "%s belongs to %s".formatted(object, present.owner());
        if (wanted == null) return "";
        if (wanted.file().length() > MAX_NAME_CHARS
                || (isSubject(object) && object.name().length() > MAX_NAME_CHARS))
            return "the name of a file or subject has more than %d characters".formatted(MAX_NAME_CHARS);
        return Ownership.isValidName(wanted.owner()) ? "" : Ownership.NAME_RULE;
    }

    /// Null if the object does not exist.
    private static @Nullable Set<String> settingsOf(OwnedObject object, ClusterImage image) {
        var name = object.name();
        return switch (object.kind()) {
            case TOPIC ->
                image.readableTopic(name).isPresent()
                        ? image.config(ConfigResource.topic(name)).keySet()
                        : null;
            case QUEUE ->
                image.config(ConfigResource.group(name)).containsKey(GroupSettings.SHARE_ISOLATION.name())
                        ? Set.of()
                        : null;
            case SUBJECT -> Set.of();
            case USER -> image.accessControl().passwordsOfUser(name).isEmpty() ? null : Set.of();
            case ACL -> hasAcl(image, object) ? Set.of() : null;
            case QUOTA -> limitsOf(image, object);
        };
    }

    /// The name begins with the principal, and ends with the name of the resources and the host.
    private static boolean hasAcl(ClusterImage image, OwnedObject object) {
        var words = object.words();
        if (words.size() < 2) return false;
        var resources = words.get(words.size() - 2);
        var filter = new AclFilter(null, resources, AclFilter.Names.ANY, words.getFirst(), words.getLast(), null, null);
        return image.accessControl().acls().selectedBy(filter).stream()
                .map(OwnedObject::acl)
                .anyMatch(object::equals);
    }

    /// Null if the quota does not exist.
    private static @Nullable Set<String> limitsOf(ClusterImage image, OwnedObject quota) {
        var parts = new TreeMap<String, String>();
        for (var word : quota.words()) {
            int equalSign = word.indexOf('=');
            if (equalSign >= 0) parts.put(word.substring(0, equalSign), word.substring(equalSign + 1));
        }
        var limits = image.accessControl().quotas().get(new QuotaEntity(parts));
        return limits != null && OwnedObject.quota(parts).equals(quota) ? limits.keySet() : null;
    }

    private static boolean isSubject(OwnedObject object) {
        return object.kind() == OwnedObject.Kind.SUBJECT;
    }
}
