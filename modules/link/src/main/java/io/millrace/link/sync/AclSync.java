package io.millrace.link.sync;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.Call;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Task;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Copies the ACLs of a source, as [AclTranslation] decides.
public final class AclSync {

    /// They are sent to the controller in one command.
    private static final int MAX_ACLS = 20_000;

    /// In filters: every type, operation or permission.
    private static final byte ANY = 1;

    private AclSync() {}

    static Task<List<Trouble>> run(
            LocalCluster cluster, SourceCluster source, Link link, TopicPlan plan, SourceSnapshot snapshot) {
        if (!link.spec().copiesAcls() || link.mode() == Link.Mode.ENDED) return Task.of(List.of());
        return fetch(source, link.spec(), plan, snapshot, cluster.image())
                .then(acls -> isCurrent(cluster.image(), link, acls)
                        ? Task.of(List.of())
                        : cluster.change(new LinkCommand.CopyAcls(link.id(), acls))
                                .map(_ -> List.of()));
    }

    private static boolean isCurrent(ClusterImage image, Link link, List<Acl> acls) {
        var missing = new HashSet<>(acls);
        for (var entry : image.accessControl().acls().byId().entrySet())
            if (!missing.remove(entry.getValue()) && link.owns(entry.getKey())) return false;
        return missing.isEmpty();
    }

    /// The ACLs as they would be here.
    public static Task<List<Acl>> fetch(
            SourceCluster source, LinkSpec spec, TopicPlan plan, SourceSnapshot snapshot, ClusterImage image) {
        return list(source).then(theirs -> {
            var acls = translate(theirs, spec, plan, snapshot, image);
            return acls.size() > MAX_ACLS
                    ? Task.failed("the link would copy more than " + MAX_ACLS + " ACLs")
                    : Task.of(acls);
        });
    }

    public static List<Acl> translate(
            List<Acl> theirs, LinkSpec spec, TopicPlan plan, SourceSnapshot snapshot, ClusterImage image) {
        // along a chain, denials cannot travel in circles
        boolean isChain = spec.prefix().isEmpty()
                && snapshot.report().mirrors().values().stream()
                        .noneMatch(found -> found.mirror().origin().clusters().contains(image.clusterId()));
        var copies = snapshot.report().rights().copiedAcls().stream()
                .filter(acl -> acl.isAllowing() || !isChain)
                .collect(Collectors.toSet());
        var localTopics = image.readableTopics().stream().map(Topic::name).toList();
        return new AclTranslation(spec, plan.names(), localTopics).translate(theirs, copies);
    }

    /// All ACLs of the source.
    public static Task<List<Acl>> list(SourceCluster source) {
        var request = new DescribeAclsRequestData()
                .setResourceTypeFilter(ANY)
                .setResourceNameFilter(null)
                .setPatternTypeFilter(ANY)
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(ANY);
        return source.sendToAny(Call.of(request, 1, 3, DescribeAclsResponseData.class))
                .then(response -> {
                    var code = Errors.forCode(response.errorCode());
                    if (code != Errors.NONE && code != Errors.SECURITY_DISABLED)
                        return Task.failed("the source does not list its ACLs: " + code);
                    var acls = new ArrayList<Acl>();

                    for (var resource : response.resources()) {
                        var type = ResourceType.of(resource.resourceType()).orElse(null);
                        if (type == null || resource.resourceName().isEmpty()) continue;
                        boolean isPrefix = resource.patternType() == AclFilter.Names.PREFIXED.code();
                        var theirs = new ResourcePattern(type, resource.resourceName(), isPrefix);
                        for (var entry : resource.acls()) acl(theirs, entry).ifPresent(acls::add);
                    }
                    return Task.of(acls);
                });
    }

    private static Optional<Acl> acl(ResourcePattern pattern, DescribeAclsResponseData.AclDescription entry) {
        return Operation.of(entry.operation())
                .flatMap(operation -> Acl.Permission.of(entry.permissionType())
                        .map(permission -> new Acl(pattern, entry.principal(), entry.host(), operation, permission)));
    }
}
