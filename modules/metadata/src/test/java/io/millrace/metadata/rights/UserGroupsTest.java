package io.millrace.metadata.rights;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.access.Client;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// ACLs that name a group of users.
class UserGroupsTest {

    private final ClusterWithAcls cluster = new ClusterWithAcls(false).create("orders", "failed");

    @Test
    void onlyMembersHaveThePermissionsOfAGroup() {
        cluster.allow("Group:sales read topic orders");
        assertTrue(cluster.allows("ann read topic orders", "Group:other", "Group:sales"));
        assertFalse(cluster.allows("ann read topic orders", "Group:other"));
        assertFalse(cluster.allows("sales read topic orders"));
    }

    @Test
    void aDenialForAGroupStopsAllButSuperUsers() {
        cluster.allow("ann read topic orders").deny("Group:interns read topic orders");
        assertFalse(cluster.allows("ann read topic orders", "Group:interns"));
        assertTrue(cluster.allows("ann read topic orders", "Group:interns", "Group:admins"));
    }

    @Test
    void aViewPassesNoPermissionOfAGroupOn() {
        cluster.allow("Group:sales read topic orders")
                .view("paid", "orders", "ann")
                .allow("* read topic paid");
        assertTrue(cluster.allows("bill read topic paid", "Group:sales"));
        assertFalse(cluster.allows("bill read topic paid"));
    }

    @Test
    void aDenialForAGroupCoversViews() {
        cluster.view("paid", "orders", "admin").allow("* read topic paid").deny("Group:interns read topic orders");
        assertTrue(cluster.allows("ann read topic paid"));
        assertFalse(cluster.allows("ann read topic paid", "Group:interns"));
    }

    @Test
    void aGroupCanBeATenant() {
        for (var type : List.of("topic", "group", "transactional_id"))
            cluster.allow("Group:acme all " + type + " acme.*");
        cluster.create("acme.jobs").reject("acme.workers", "acme.jobs", "dlq.acme.workers");
        assertTrue(cluster.allows("ann read topic dlq.acme.workers", "Group:acme"));
        assertEquals(
                Optional.of("acme."),
                cluster.image().accessControl().acls().tenantPrefix(new Client("User:ann", "", Set.of("Group:acme"))));
    }

    @ParameterizedTest
    @CsvSource({"ann, Group:interns", "Group:sales, ann", "Group:sales, Group:interns"})
    void aRedriveAssumesThatAnybodyMayBeInAnyGroup(String writer, String denied) {
        cluster.allow(writer + " write topic *");
        assertTrue(cluster.mayRedrive("failed", "orders"));
        cluster.deny(denied + " write topic orders");
        assertFalse(cluster.mayRedrive("failed", "orders"));
    }
}
