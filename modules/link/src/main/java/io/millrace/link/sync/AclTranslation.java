package io.millrace.link.sync;

import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.LinkSpec;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Turns the ACLs of a source into ACLs of this cluster. ACLs on the cluster or on users are left out, so a source
/// cannot appoint administrators here.
///
/// Invariant: the result allows nothing that the source refuses, also for topics and groups that do not exist yet.
final class AclTranslation {

    private final LinkSpec spec;

    /// The names at the source of the copies that have the link's prefix.
    private final NavigableSet<String> prefixed = new TreeSet<>();

    /// The other copies, by their names at the source: the schemas, and topics that a reversal has renamed.
    private final NavigableMap<String, String> renamed = new TreeMap<>();

    /// The names at the source of `renamed`, by the local names.
    private final NavigableMap<String, String> origins = new TreeMap<>();

    private final NavigableSet<String> ownTopics;

    /// @param names       see [TopicPlan#names]
    /// @param localTopics all topics and views of this cluster
    AclTranslation(LinkSpec spec, Map<String, String> names, Collection<String> localTopics) {
        this.spec = spec;
        this.ownTopics = new TreeSet<>(localTopics);
        names.forEach((there, here) -> {
            ownTopics.remove(here);
            if (here.equals(spec.prefix() + there)) prefixed.add(there);
            else renamed.put(there, here);
        });
        renamed.forEach((there, here) -> origins.put(here, there));
    }

    /// @param copies those that the source is copying itself. As patterns they would travel in circles, so only their
    ///               denials of existing topics follow
    List<Acl> translate(List<Acl> acls, Set<Acl> copies) {
        var result = new LinkedHashSet<Acl>();
        for (var acl : acls)
            if (acl.isAllowing() && !copies.contains(acl))
                allowed(acl.resources()).forEach(pattern -> result.add(on(pattern, acl)));
        var allowed = result.stream()
                .map(Acl::resources)
                .filter(pattern -> pattern.isPrefix() || pattern.isForAll())
                .distinct()
                .toList();
        for (var acl : acls) {
            if (acl.isAllowing()) continue;
            var theirs = acl.resources();
            boolean isNeeded = !copies.contains(acl)
                    && (isSelected(theirs) || allowed.stream().anyMatch(local(theirs)::overlaps));
            (isNeeded ? asPattern(theirs) : byName(theirs)).forEach(pattern -> result.add(on(pattern, acl)));
        }
        return List.copyOf(result);
    }

    /// A permission for topics that are yet to come does not follow if it would open a topic of this cluster.
    private Stream<ResourcePattern> allowed(ResourcePattern theirs) {
        var local = local(theirs);
        boolean opensOwnTopic = !theirs.isForAll() && !matchesAny(theirs, prefixed) && matchesAny(local, ownTopics);
        boolean opensOtherCopy = matching(local, origins.navigableKeySet())
                .anyMatch(here -> !theirs.matches(ResourceType.TOPIC, origins.getOrDefault(here, here)));
        return isSelected(theirs) && !opensOwnTopic && !opensOtherCopy ? asPattern(theirs) : byName(theirs);
    }

    private boolean isSelected(ResourcePattern pattern) {
        return switch (pattern.type()) {
            case TOPIC ->
                pattern.isForAll()
                        || matchesAny(pattern, prefixed)
                        || (pattern.isPrefix()
                                ? spec.topics().mayMatchAfter(pattern.name())
                                : spec.topics().matches(pattern.name()));
            case GROUP ->
                pattern.isPrefix() || pattern.isForAll() || spec.groups().matches(pattern.name());
            case TRANSACTIONAL_ID -> true;
            case CLUSTER, DELEGATION_TOKEN, USER -> false;
        };
    }

    private Stream<ResourcePattern> asPattern(ResourcePattern theirs) {
        var local = local(theirs);
        return Stream.concat(Stream.of(local), ofRenamed(theirs).filter(topic -> !local.overlaps(topic)));
    }

    /// Each copy that the pattern is for.
    private Stream<ResourcePattern> byName(ResourcePattern theirs) {
        return Stream.concat(
                matching(theirs, prefixed).map(there -> ResourcePattern.of(ResourceType.TOPIC, spec.prefix() + there)),
                ofRenamed(theirs));
    }

    private Stream<ResourcePattern> ofRenamed(ResourcePattern theirs) {
        return matching(theirs, renamed.navigableKeySet())
                .map(there -> ResourcePattern.of(ResourceType.TOPIC, renamed.getOrDefault(there, there)));
    }

    private ResourcePattern local(ResourcePattern theirs) {
        if (theirs.type() != ResourceType.TOPIC || spec.prefix().isEmpty()) return theirs;
        return theirs.isForAll()
                ? ResourcePattern.startingWith(ResourceType.TOPIC, spec.prefix())
                : new ResourcePattern(ResourceType.TOPIC, spec.prefix() + theirs.name(), theirs.isPrefix());
    }

    private static boolean matchesAny(ResourcePattern pattern, NavigableSet<String> topics) {
        return matching(pattern, topics).findAny().isPresent();
    }

    private static Stream<String> matching(ResourcePattern pattern, NavigableSet<String> topics) {
        return topics.tailSet(pattern.isForAll() ? "" : pattern.name()).stream()
                .takeWhile(topic -> pattern.matches(ResourceType.TOPIC, topic));
    }

    /// A range of addresses would match no client here, so its denial holds for all addresses.
    private static Acl on(ResourcePattern pattern, Acl acl) {
        var host = !acl.isAllowing() && acl.host().contains("/") ? Acl.ANY_HOST : acl.host();
        return new Acl(pattern, acl.principal(), host, acl.operation(), acl.permission());
    }
}
