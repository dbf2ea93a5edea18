package io.millrace.queue.sharestate;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// The ACLs of a dead-letter topic that is created before the upgrade of the cluster is complete. Afterwards its
/// rights are derived, and it gets no ACLs.
final class DeadLetterAcls {

    private static final AccessRules CLOSED = new AccessRules(Set.of(), false);

    private DeadLetterAcls() {}

    /// Copies the rights that users have for what the group consumes. The topic also gets records of the group's
    /// other topics, so users who may not consume as this group may only see that it exists. Without any ACL, it
    /// could be open to everybody.
    static List<Acl> copy(ClusterImage image, ConfigValues server, String consumed, String group, String target) {
        var acls = image.accessControl().acls();
        var rules = Objects.requireNonNullElse(AccessSettings.rules(server), CLOSED);
        var pattern = ResourcePattern.of(ResourceType.TOPIC, target);
        return acls.matching(ResourceType.TOPIC, consumed).stream()
                .filter(acl -> !acl.resources().matches(ResourceType.TOPIC, target))
                .map(acl -> {
                    var user = new Client(acl.principal(), acl.host());
                    boolean isFull = !acl.isAllowing()
                            || rules.decide(acls, user, Operation.READ, ResourceType.GROUP, group)
                                    .isAllowed();
                    var operation = isFull ? acl.operation() : Operation.DESCRIBE;
                    return new Acl(pattern, acl.principal(), acl.host(), operation, acl.permission());
                })
                .distinct()
                .toList();
    }
}
