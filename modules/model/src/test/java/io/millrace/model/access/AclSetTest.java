package io.millrace.model.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.AclFilter.Names;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AclSetTest {

    private static final List<String> NAMES = List.of("*", "o", "orders", "orders-eu");
    private static final List<ResourceType> TYPES = List.of(ResourceType.TOPIC, ResourceType.GROUP);

    private static Acl everything(ResourceType type, String prefix) {
        return new Acl(
                ResourcePattern.startingWith(type, prefix), "User:app", Acl.ANY_HOST, Operation.ALL, Permission.ALLOW);
    }

    /// Kafka Streams has such a right for topics and transactional ids, and is no tenant.
    @Test
    void aTenantHasAllRightsOfItsPrefix() {
        var acls = new ArrayList<>(
                List.of(everything(ResourceType.TOPIC, "acme."), everything(ResourceType.TRANSACTIONAL_ID, "acme.")));
        assertEquals(Optional.empty(), AclSet.of(acls).tenantPrefix("User:app"));
        acls.add(everything(ResourceType.GROUP, "acme."));
        assertEquals(Optional.of("acme."), AclSet.of(acls).tenantPrefix("User:app"));
        assertEquals(Optional.empty(), AclSet.of(acls).tenantPrefix("User:other"));
    }

    /// The index is only faster.
    @Test
    void aFilterSelectsWhatItMatches() {
        var byId = new LinkedHashMap<Uuid, Acl>();
        for (var type : TYPES)
            for (var name : NAMES)
                for (boolean isPrefix : new boolean[] {false, true})
                    byId.put(
                            new Uuid(1, byId.size()),
                            new Acl(
                                    new ResourcePattern(type, name, isPrefix),
                                    "User:anna",
                                    Acl.ANY_HOST,
                                    Operation.READ,
                                    Permission.ALLOW));
        var acls = new AclSet(byId);
        for (var names : Names.values())
            for (var type : new @Nullable ResourceType[] {null, ResourceType.TOPIC, ResourceType.CLUSTER})
                for (var name : new @Nullable String[] {null, "*", "orders", "orders-us", "x"}) {
                    var filter = new AclFilter(type, name, names, null, null, null, null);
                    var matching = new HashSet<>(byId.values());
                    matching.removeIf(acl -> !filter.matches(acl));
                    var selected = acls.selectedBy(filter);
                    assertEquals(matching, new HashSet<>(selected), filter.toString());
                    assertEquals(matching.size(), selected.size(), filter.toString());
                }
    }
}
