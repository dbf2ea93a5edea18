package io.millrace.model.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.access.AccessDecision.ByAcl;
import io.millrace.model.access.AccessDecision.NoAclForResource;
import io.millrace.model.access.AccessDecision.NoMatchingAcl;
import io.millrace.model.access.AccessDecision.SuperUser;
import io.millrace.model.access.Acl.Permission;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccessRulesTest {

    private static final AccessRules RULES = new AccessRules(Set.of("User:admin"), false);
    private static final Client ANNA = new Client("User:anna", "10.0.0.7");
    private static final Client BILL = new Client("User:bill", "10.0.0.8");
    private static final ResourcePattern ORDERS = ResourcePattern.of(ResourceType.TOPIC, "orders");
    private static final ResourcePattern ORDERS_AND_MORE = ResourcePattern.startingWith(ResourceType.TOPIC, "orders");
    private static final ResourcePattern ALL_TOPICS = ResourcePattern.of(ResourceType.TOPIC, "*");

    private static Acl allow(Operation operation, ResourcePattern resources) {
        return new Acl(resources, ANNA.principal(), Acl.ANY_HOST, operation, Permission.ALLOW);
    }

    private static Acl deny(Operation operation, ResourcePattern resources) {
        return new Acl(resources, ANNA.principal(), Acl.ANY_HOST, operation, Permission.DENY);
    }

    private static AclSet acls(Acl... all) {
        return AclSet.of(List.of(all));
    }

    private static AccessDecision decide(Operation operation, String topic, Acl... acls) {
        return RULES.decide(acls(acls), ANNA, operation, ResourceType.TOPIC, topic);
    }

    @Test
    void whatNoAclAllowsIsDenied() {
        var read = allow(Operation.READ, ORDERS);
        assertEquals(new ByAcl(read), decide(Operation.READ, "orders", read));
        assertEquals(new NoMatchingAcl(), decide(Operation.WRITE, "orders", read));
        assertEquals(new NoAclForResource(false), decide(Operation.READ, "bills", read));
    }

    /// Who may create a delegation token for another user can act as that user.
    @Test
    void usersAndTheirTokensAreNeverOpenToAll() {
        var open = new AccessRules(Set.of(), true);
        for (var type : ResourceType.values()) {
            boolean isSecret = type == ResourceType.USER || type == ResourceType.DELEGATION_TOKEN;
            var decision = open.decide(acls(), ANNA, Operation.DESCRIBE, type, "any");
            assertEquals(!isSecret, decision.isAllowed(), type::toString);
            assertEquals(!isSecret, open.isAllowedForAny(acls(), ANNA, Operation.DESCRIBE, type), type::toString);
        }
    }

    @Test
    void anAclThatDeniesCountsBeforeAllOthers() {
        var allow = allow(Operation.ALL, ALL_TOPICS);
        var deny = deny(Operation.WRITE, ORDERS_AND_MORE);
        assertEquals(new ByAcl(deny), decide(Operation.WRITE, "orders-eu", allow, deny));
        assertEquals(new ByAcl(deny), decide(Operation.WRITE, "orders-eu", deny, allow));
        assertEquals(new ByAcl(allow), decide(Operation.READ, "orders-eu", deny, allow));
    }

    /// Otherwise a consumer would need two ACLs for each topic.
    @Test
    void whoMayReadATopicMaySeeIt() {
        assertTrue(decide(Operation.DESCRIBE, "orders", allow(Operation.READ, ORDERS))
                .isAllowed());
        assertTrue(decide(Operation.DESCRIBE_CONFIGS, "orders", allow(Operation.ALTER_CONFIGS, ORDERS))
                .isAllowed());
        assertFalse(decide(Operation.DESCRIBE, "orders", allow(Operation.CREATE, ORDERS))
                .isAllowed());
        assertTrue(decide(Operation.DESCRIBE, "orders", deny(Operation.READ, ORDERS), allow(Operation.WRITE, ORDERS))
                .isAllowed());
    }

    @Test
    void anAclForAnAddressIsOnlyForClientsThere() {
        var fromThere = new Acl(ORDERS, Acl.ANYONE, "10.0.0.7", Operation.READ, Permission.ALLOW);
        assertTrue(RULES.decide(acls(fromThere), ANNA, Operation.READ, ResourceType.TOPIC, "orders")
                .isAllowed());
        assertFalse(RULES.decide(acls(fromThere), BILL, Operation.READ, ResourceType.TOPIC, "orders")
                .isAllowed());
    }

    @Test
    void superUsersMayDoEverything() {
        var admin = new Client("User:admin", "10.0.0.1");
        var deny = new Acl(ORDERS, Acl.ANYONE, Acl.ANY_HOST, Operation.ALL, Permission.DENY);
        assertEquals(new SuperUser(), RULES.decide(acls(deny), admin, Operation.READ, ResourceType.TOPIC, "orders"));
    }

    @Test
    void resourcesWithoutAclMayBeOpenToEverybody() {
        var open = new AccessRules(Set.of(), true);
        var acls = acls(allow(Operation.READ, ORDERS));
        assertTrue(open.decide(acls, BILL, Operation.WRITE, ResourceType.TOPIC, "bills")
                .isAllowed());
        assertFalse(open.decide(acls, BILL, Operation.READ, ResourceType.TOPIC, "orders")
                .isAllowed());
    }

    @Test
    void theSuggestedCommandDoesNotTakeAUserForAGroup() {
        var right = new MissingRight("User:Group:sales", Operation.READ, ResourceType.TOPIC, "orders");
        assertEquals("millrace acl allow User:Group:sales read topic orders", right.command());
    }
}
