package io.millrace.cli.acl;

import io.millrace.json.Json;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourcePattern;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Formats ACLs in the words of the commands.
public final class AclFormat {

    private AclFormat() {}

    /// The name that the commands use, such as `describe-configs`.
    public static String nameOf(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The name or prefix in a pattern, as the commands take it: `orders-*` for a prefix.
    public static String nameOf(ResourcePattern resources) {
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
