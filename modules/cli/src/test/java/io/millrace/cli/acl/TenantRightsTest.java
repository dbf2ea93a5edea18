package io.millrace.cli.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandException;
import io.millrace.client.security.TenantRights;
import io.millrace.model.access.Acl;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TenantRightsTest {

    @Test
    void aTenantHasAllRightsOfAPrefix() {
        var acls = new ArrayList<Acl>(TenantRights.acls("app", "acme."));
        acls.addAll(TenantRights.acls("app", "test-"));
        acls.addAll(TenantRights.acls("other", "acme."));
        acls.addAll(TenantRights.acls("partly", "acme.").subList(0, 2));
        assertEquals(Map.of("app", Set.of("acme.", "test-"), "other", Set.of("acme.")), TenantRights.prefixes(acls));
    }

    @Test
    void aPrefixMayBeWrittenLikeAPattern() throws CommandException {
        assertEquals("acme.", AclArguments.parsePrefix("acme.*"));
        assertEquals("acme.", AclArguments.parsePrefix("acme."));
    }

    @Test
    void aPrefixThatOthersMayShareIsReported() {
        assertEquals("", TenantRights.warning("acme."));
        assertTrue(TenantRights.warning("acme").contains("acme2"));
    }
}
