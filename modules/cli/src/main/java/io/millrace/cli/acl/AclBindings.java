package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.json.Json;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/// Converts ACLs to those of the Admin API and back, and formats them.
final class AclBindings {

    private static final Comparator<Acl> ORDER = Comparator.comparing(Acl::principal)
            .thenComparing(acl -> acl.resources().type())
            .thenComparing(acl -> acl.resources().name())
            .thenComparing(Acl::operation)
            .thenComparing(Acl::host)
            .thenComparing(Acl::permission);

    private AclBindings() {}

    static AclBinding of(Acl acl) {
        var resources = acl.resources();
        return new AclBinding(
                new org.apache.kafka.common.resource.ResourcePattern(
                        org.apache.kafka.common.resource.ResourceType.fromCode(
                                resources.type().code()),
                        resources.name(),
                        resources.isPrefix() ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.fromCode(acl.operation().code()),
                        AclPermissionType.fromCode(acl.permission().code())));
    }

    private static Acl toAcl(AclBinding binding) {
        var pattern = binding.pattern();
        var entry = binding.entry();
        return new Acl(
                new ResourcePattern(
                        ResourceType.of(pattern.resourceType().code()).orElseThrow(),
                        pattern.name(),
                        pattern.patternType() == PatternType.PREFIXED),
                entry.principal(),
                entry.host(),
                Operation.of(entry.operation().code()).orElseThrow(),
                Permission.of(entry.permissionType().code()).orElseThrow());
    }

    /// All ACLs of the cluster, sorted by user and resource.
    static List<Acl> read(Admin admin) throws Exception {
        var acls = new ArrayList<Acl>();
        for (var binding :
                AdminCommand.await(admin.describeAcls(AclBindingFilter.ANY).values())) acls.add(toAcl(binding));
        acls.sort(ORDER);
        return acls;
    }

    /// `User:billing` for `billing`.
    static String principal(String user) {
        return user.indexOf(':') > 0 ? user : "User:" + user;
    }

    /// The name that the commands use, such as `describe-configs`.
    static String nameOf(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The name or prefix in a pattern, as the commands take it: `orders-*` for a prefix.
    static String nameOf(ResourcePattern resources) {
        return resources.isPrefix() ? resources.name() + "*" : resources.name();
    }

    static Map<String, @Nullable Object> toJson(Acl acl) {
        return Json.object(
                "user", acl.principal(),
                "permission", nameOf(acl.permission()),
                "operation", nameOf(acl.operation()),
                "resourceType", nameOf(acl.resources().type()),
                "resourceName", acl.resources().name(),
                "prefix", acl.resources().isPrefix(),
                "host", acl.host());
    }
}
