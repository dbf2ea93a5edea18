package io.millrace.model.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.AclFilter.Names;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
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

    @Test
    void aRemovalLeavesTheOtherPrefixesOfItsLength() {
        var first = everything(ResourceType.TOPIC, "aa");
        var second = everything(ResourceType.TOPIC, "bb");
        var acls = AclSet.EMPTY
                .with(new Uuid(1, 1), first)
                .with(new Uuid(1, 2), second)
                .without(new Uuid(1, 1));
        assertEquals(List.of(), acls.matching(ResourceType.TOPIC, "aax"));
        assertEquals(List.of(second), acls.matching(ResourceType.TOPIC, "bbx"));
        assertEquals(List.of(new Uuid(1, 2)), acls.idsOf(second));
    }

    /// The questions about all resources read only the ACLs of the client, and a decision only the ACLs of a name.
    @Test
    void questionsAboutAllResourcesAgreeWithTheDecisions() {
        var random = new Random(1);
        var principals = List.of("User:ann", "User:bob", Acl.ANYONE, "Group:a", "Group:b");
        var groups = List.of("Group:a", Client.denyOnly("Group:a"), Client.denyOnly(Client.UNKNOWN_GROUPS));
        var probes = NAMES.stream().flatMap(name -> Stream.of(name, name + "!")).toList();
        for (int round = 0; round < 2_000; round++) {
            var all = new ArrayList<Acl>();
            for (int i = random.nextInt(4); i > 0; i--) {
                var name = NAMES.get(random.nextInt(NAMES.size()));
                all.add(new Acl(
                        new ResourcePattern(ResourceType.TOPIC, name, random.nextInt(4) == 0),
                        principals.get(random.nextInt(principals.size())),
                        Acl.ANY_HOST,
                        Operation.READ,
                        random.nextInt(3) == 0 ? Permission.DENY : Permission.ALLOW));
            }
            var acls = AclSet.of(all);
            var rules = new AccessRules(Set.of(), random.nextBoolean());
            var client = new Client("User:ann", "", Set.of(groups.get(random.nextInt(groups.size()))));
            assertEquals(
                    Stream.concat(probes.stream(), Stream.of("x"))
                            .allMatch(name -> rules.decide(acls, client, Operation.READ, ResourceType.TOPIC, name)
                                    .isAllowed()),
                    rules.isAllowedForAll(acls, client, Operation.READ, ResourceType.TOPIC),
                    all + " " + client);
            assertEquals(
                    all.stream().anyMatch(acl -> !acl.isAllowing() && acl.appliesTo(client, Operation.READ)),
                    acls.deniesAny(client, Operation.READ, ResourceType.TOPIC),
                    all + " " + client);
        }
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
        var acls = AclSet.of(byId.values());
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
