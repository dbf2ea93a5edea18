package io.millrace.broker.security;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.AclFilter.Names;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.request.TestRequests;
import io.millrace.request.login.TestUser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A change must leave somebody who can change users and ACLs. The cluster has the users ada and bob.
class LastAdministratorCheckTest {

    private static final ScramUser ADA = new ScramUser("ada", "SCRAM-SHA-512");
    private static final ScramUser BOB = new ScramUser("bob", "SCRAM-SHA-512");
    private static final List<AclFilter> ALL = List.of(new AclFilter(null, null, Names.ANY, null, null, null, null));

    private static Acl administrator(String user, Permission permission) {
        var cluster = ResourcePattern.of(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        return new Acl(cluster, user, Acl.ANY_HOST, Operation.ALL, permission);
    }

    private static ClusterImage cluster(String protocol, Acl... acls) {
        var endpoints = List.of(
                new Endpoint("CLIENTS", "example.org", 9092, protocol),
                new Endpoint(PeerAddresses.LISTENER, "example.org", 9093, "PLAINTEXT"));
        var records = new ArrayList<MetadataRecord>(List.of(
                new NodeRegistered(new Node(7, Uuid.ONE_UUID, Uuid.ONE_UUID, "", endpoints, NodeState.ACTIVE)),
                new TestUser("ada", "secret", "SCRAM-SHA-512").record(),
                new TestUser("bob", "secret", "SCRAM-SHA-512").record()));
        for (var acl : acls) records.add(new AclAdded(new Uuid(1, records.size()), acl));
        return ClusterImage.EMPTY.after(records, 1);
    }

    private static LastAdministratorCheck check(@Nullable String superUser, String... settings) {
        var start = settings.length == 0 ? Map.<String, String>of() : Map.of(settings[0], settings[1]);
        var policy = superUser == null
                ? AccessPolicy.DEFAULT
                : AccessPolicy.enforcing(new AccessRules(Set.of(superUser), false));
        return new LastAdministratorCheck(policy, TestRequests.configs(start));
    }

    @Test
    void withoutAccessControlTheLastUserIsTheLastAdministrator() {
        assertFalse(check(null).isAmong(cluster("SASL_SSL"), Set.of(ADA)));
        assertTrue(check(null).isAmong(cluster("SASL_SSL"), Set.of(ADA, BOB)));
        assertFalse(check(null).isAmong(cluster("PLAINTEXT"), Set.of(ADA, BOB)), "anybody can connect");
    }

    @Test
    void aSuperUserMayBeTheLastAdministrator() {
        var check = check("User:ada");
        assertTrue(check.isAmong(cluster("SASL_SSL"), Set.of(ADA)));
        assertTrue(check.isAmong(cluster("PLAINTEXT"), Set.of(ADA)), "anonymous clients have no permissions");
        assertFalse(check.isAmong(cluster("SASL_SSL"), Set.of(BOB)));
        var bob = administrator("User:bob", Permission.ALLOW);
        assertFalse(check.isAmong(cluster("SASL_SSL", bob), Set.of(ADA)));
    }

    /// Otherwise the user could be deleted one password after the other, until none of the rest is accepted.
    @Test
    void aPasswordCountsOnlyIfAListenerAcceptsIt() {
        var other = new TestUser("ada", "secret", "SCRAM-SHA-256").record();
        var cluster = cluster("SASL_SSL").after(List.of(other), 2);
        assertTrue(check("User:ada", "sasl.enabled.mechanisms", "SCRAM-SHA-512").isAmong(cluster, Set.of(ADA)));
        assertFalse(check("User:ada", "sasl.enabled.mechanisms", "PLAIN").isAmong(cluster, Set.of(ADA)));
    }

    /// They are not in the metadata.
    @Test
    void administratorsMayHaveCertificatesOrTokens() {
        var check = check("User:CN=root");
        assertFalse(check.isAmong(cluster("SSL"), Set.of(ADA, BOB)));
        var carl = administrator("User:carl", Permission.ALLOW);
        var withTokens = check("User:ada", "sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER");
        assertFalse(withTokens.isAmong(cluster("SASL_SSL", carl), Set.of(ADA)));
        assertTrue(check("User:ada").isAmong(cluster("SASL_SSL", carl), Set.of(ADA)), "carl cannot log in");
    }

    @Test
    void aGroupIsNoAdministratorUnlessGroupsAreRead() {
        var cluster = cluster("SSL", administrator("Group:platform", Permission.ALLOW));
        assertTrue(check("User:ada").isAmong(cluster, Set.of(ADA)));
        assertFalse(check("User:ada", "authorizer.groups.claim", "groups").isAmong(cluster, Set.of(ADA)));
    }

    @Test
    void theLastRightMayComeFromAnAcl() {
        var ada = administrator("User:ada", Permission.ALLOW);
        assertTrue(check("User:carl").isAllowedBy(cluster("SASL_SSL", ada), ALL));
        assertFalse(check("User:bob").isAllowedBy(cluster("SASL_SSL", ada), ALL));
        assertFalse(check("User:carl").isAllowedBy(cluster("SASL_SSL"), ALL), "there was none before");
    }

    @Test
    void theLastAdministratorMayBeDenied() {
        var ada = administrator("User:ada", Permission.ALLOW);
        var denied = List.of(administrator(Acl.ANYONE, Permission.DENY));
        assertTrue(check("User:carl").isDeniedBy(cluster("SASL_SSL", ada), denied));
        assertFalse(check("User:bob").isDeniedBy(cluster("SASL_SSL", ada), denied), "bob is a super user");
    }
}
