package io.millrace.metadata.controller;

import io.millrace.config.GroupSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
        var accessObjects = accessObjects(image, command.changes());
        long subjects =
                image.owners().keySet().stream().filter(OwnerRules::isSubject).count();
        for (var change : command.changes()) {
            var object = change.object();
            var present = image.owners().get(object);
            var problem = findProblem(change, present);
            if (!problem.isEmpty()) return ControllerResult.refused(Errors.INVALID_REQUEST, problem);
            var wanted = change.ownership();
            if (wanted != null) {
                var settings = settingsOf(object, image, accessObjects);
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
    private static @Nullable Set<String> settingsOf(
            OwnedObject object, ClusterImage image, Map<OwnedObject, Set<String>> accessObjects) {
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
            case USER, ACL, QUOTA -> accessObjects.get(object);
        };
    }

    /// The users, quotas and ACLs with their settings. ACLs can be many, so they are listed only if they are
    /// needed.
    private static Map<OwnedObject, Set<String>> accessObjects(ClusterImage image, List<OwnerChange> changes) {
        var access = image.accessControl();
        var objects = new HashMap<OwnedObject, Set<String>>();
        for (var user : access.scramCredentials().keySet()) objects.put(OwnedObject.user(user.name()), Set.of());
        access.quotas().forEach((entity, limits) -> objects.put(OwnedObject.quota(entity.parts()), limits.keySet()));
        if (changes.stream().anyMatch(change -> change.object().kind() == OwnedObject.Kind.ACL))
            for (var acl : access.acls().byId().values()) objects.put(OwnedObject.acl(acl), Set.of());
        return objects;
    }

    private static boolean isSubject(OwnedObject object) {
        return object.kind() == OwnedObject.Kind.SUBJECT;
    }
}
