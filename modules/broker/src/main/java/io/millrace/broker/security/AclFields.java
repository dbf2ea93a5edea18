package io.millrace.broker.security;

import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.AclFilter.Names;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.jspecify.annotations.Nullable;

/// Converts the ACLs and filters in requests.
public final class AclFields {

    static final String UNKNOWN_VALUE = "The filter has a value that does not exist.";

    /// In filters: every type, operation or permission.
    private static final byte ANY = 1;

    private AclFields() {}

    /// Kafka's number for the kind of pattern.
    static byte patternType(ResourcePattern pattern) {
        return (pattern.isPrefix() ? Names.PREFIXED : Names.LITERAL).code();
    }

    /// Why the ACL is invalid; empty if it is valid.
    public static String problem(AclCreation acl) {
        var type = ResourceType.of(acl.resourceType());
        boolean isPattern =
                acl.resourcePatternType() == Names.LITERAL.code() || acl.resourcePatternType() == Names.PREFIXED.code();
        if (type.isEmpty()) return "Invalid resource type " + acl.resourceType();
        if (!isPattern) return "Invalid pattern type " + acl.resourcePatternType();
        if (Operation.of(acl.operation()).isEmpty()) return "Invalid operation " + acl.operation();
        if (Permission.of(acl.permissionType()).isEmpty()) return "Invalid permission type " + acl.permissionType();
        if (acl.resourceName().isEmpty()) return "The resource has no name.";
        if (type.get() == ResourceType.CLUSTER && !acl.resourceName().equals(ResourceType.CLUSTER_NAME))
            return "The only valid name for the CLUSTER resource is " + ResourceType.CLUSTER_NAME;
        return acl.principal().indexOf(':') > 0 ? "" : "The principal has no type, as in User:anna.";
    }

    /// @param acl one without [#problem]
    public static Acl acl(AclCreation acl) {
        return new Acl(
                new ResourcePattern(
                        ResourceType.of(acl.resourceType()).orElseThrow(),
                        acl.resourceName(),
                        acl.resourcePatternType() == Names.PREFIXED.code()),
                acl.principal(),
                acl.host(),
                Operation.of(acl.operation()).orElseThrow(),
                Permission.of(acl.permissionType()).orElseThrow());
    }

    /// Null if the filter has a value that does not exist.
    static @Nullable AclFilter filter(DescribeAclsRequestData request) {
        return filter(new DeleteAclsFilter()
                .setResourceTypeFilter(request.resourceTypeFilter())
                .setResourceNameFilter(request.resourceNameFilter())
                .setPatternTypeFilter(request.patternTypeFilter())
                .setPrincipalFilter(request.principalFilter())
                .setHostFilter(request.hostFilter())
                .setOperation(request.operation())
                .setPermissionType(request.permissionType()));
    }

    /// Null if the filter has a value that does not exist.
    static @Nullable AclFilter filter(DeleteAclsFilter filter) {
        var type = ResourceType.of(filter.resourceTypeFilter()).orElse(null);
        var names = Names.of(filter.patternTypeFilter()).orElse(null);
        var operation = Operation.of(filter.operation()).orElse(null);
        var permission = Permission.of(filter.permissionType()).orElse(null);
        boolean isKnown = (type != null || filter.resourceTypeFilter() == ANY)
                && (operation != null || filter.operation() == ANY)
                && (permission != null || filter.permissionType() == ANY);
        if (names == null || !isKnown) return null;
        return new AclFilter(
                type,
                filter.resourceNameFilter(),
                names,
                filter.principalFilter(),
                filter.hostFilter(),
                operation,
                permission);
    }
}
