package io.millrace.metadata.rights;

import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Decides whether dead letters may go to the topic that their headers name. Whoever may write to a dead-letter
/// topic chooses those headers, and a redrive writes with the rights of somebody else.
public final class RedriveRights {

    private RedriveRights() {}

    /// Why dead letters that name `source` may be forged; empty if forging them gains nothing.
    ///
    /// @param redriven the dead-letter topic, or a view of it
    public static Optional<String> obstacle(AccessRules rules, ClusterImage image, String redriven, String source) {
        var deadLetters = withoutView(image, redriven);
        var known = sourcesOf(image, deadLetters);
        var id = image.topic(source).map(Topic::id).orElse(Uuid.ZERO_UUID);
        boolean isSource = known.all().stream()
                .anyMatch(each ->
                        each.kind() != DeadLetterSource.Kind.CLAIMED && ReservedTopics.continues(id, each.topicId()));
        if (known.isAutomatic() && !isSource)
            return Optional.of(
                    "the cluster has not put records of this topic %s into %s".formatted(source, deadLetters));
        boolean canBeForged = clients(image, deadLetters, source).stream()
                .map(client -> new EffectiveRights(rules, image, client))
                .anyMatch(rights -> rights.decide(WRITE, TOPIC, deadLetters).isAllowed()
                        && !rights.decide(WRITE, TOPIC, source).isAllowed());
        return canBeForged
                ? Optional.of("somebody may write to %s who may not write to %s".formatted(deadLetters, source))
                : Optional.empty();
    }

    /// The share groups whose records of `source` a node has put into a dead-letter topic. Only they can get dead
    /// letters back alone: for any other name in a header, the records would never be delivered.
    ///
    /// @param redriven the dead-letter topic, or a view of it
    public static Set<String> addressees(ClusterImage image, String redriven, String source) {
        return sourcesOf(image, withoutView(image, redriven)).all().stream()
                .filter(each -> each.kind() != DeadLetterSource.Kind.CLAIMED
                        && each.topic().equals(source))
                .map(DeadLetterSource::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String withoutView(ClusterImage image, String name) {
        return image.view(name).map(view -> view.source(image).name()).orElse(name);
    }

    static DeadLetterSources sourcesOf(ClusterImage image, String deadLetters) {
        return image.topic(deadLetters)
                .map(topic -> image.provenance().deadLetterSources(topic.id()))
                .orElse(DeadLetterSources.NONE);
    }

    /// One client for each combination of the ACLs of both topics. [Acl#ANYONE] stands for the users that no ACL
    /// names, and [Acl#ANY_HOST] for such addresses.
    private static Set<Client> clients(ClusterImage image, String deadLetters, String source) {
        var all = image.accessControl().acls();
        var acls = new ArrayList<>(all.matching(TOPIC, deadLetters));
        acls.addAll(all.matching(TOPIC, source));
        var commonHosts = new TreeSet<>(List.of(Acl.ANY_HOST));
        for (var acl : acls) if (acl.principal().equals(Acl.ANYONE)) commonHosts.add(acl.host());
        var clients = new LinkedHashSet<>(List.of(new Client(Acl.ANYONE, Acl.ANY_HOST)));
        for (var acl : acls) {
            clients.add(new Client(acl.principal(), acl.host()));
            for (var host : commonHosts) clients.add(new Client(acl.principal(), host));
        }
        var denials = all.matching(TOPIC, source).stream()
                .filter(acl -> !acl.isAllowing())
                .toList();
        for (var grant : all.matching(TOPIC, deadLetters)) {
            if (!grant.isAllowing()) continue;
            for (var denial : denials) {
                if (denial.isForUserGroup()) clients.add(memberOf(denial, grant));
                else if (grant.isForUserGroup()) clients.add(memberOf(grant, denial));
            }
        }
        return clients;
    }

    /// A client to which both ACLs apply. The members of groups are not known, so anybody may be in any group.
    private static Client memberOf(Acl ofGroup, Acl other) {
        var host = other.host().equals(Acl.ANY_HOST) ? ofGroup.host() : other.host();
        return new Client(other.principal(), host, Set.of(ofGroup.principal()));
    }
}
