package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.request.TestConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Connections whose logins have groups.
class GroupLoginsTest {

    @AutoClose
    private final PopulatedBroker broker;

    GroupLoginsTest(@TempDir Path directory) throws IOException {
        broker = new PopulatedBroker(directory, Set.of());
    }

    @Test
    void connectionsOfOneUserDoNotShareTheirGroups() {
        add(Acl.Permission.ALLOW);
        assertTrue(mayListAcls(broker.logIn("ann.ops")));
        assertFalse(mayListAcls(broker.logIn("ann.sales")));
    }

    @Test
    void aNewLoginOnTheConnectionReplacesTheGroups() {
        add(Acl.Permission.ALLOW);
        var client = broker.logIn("ann.sales");
        assertFalse(mayListAcls(client));
        assertTrue(mayListAcls(broker.logIn(client, "ann.ops")));
        assertFalse(mayListAcls(broker.logIn(client, "ann")));
    }

    @Test
    void theFirstAclOfAGroupAppliesToConnectedMembers() {
        var client = broker.logIn("ann.ops");
        assertFalse(mayListAcls(client));
        add(Acl.Permission.ALLOW);
        assertTrue(mayListAcls(client));
    }

    @Test
    void aDelegationTokenIsNoWayAroundADenial() {
        add(Acl.Permission.DENY);
        assertFalse(mayCreateToken("ann.ops"));
        assertTrue(mayCreateToken("ann.sales"));
        assertTrue(mayCreateToken("root.ops"));
    }

    private void add(Acl.Permission permission) {
        var cluster = ResourcePattern.of(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        var acl = new Acl(cluster, "Group:ops", Acl.ANY_HOST, Operation.DESCRIBE, permission);
        broker.submit(new CreateAcls(List.of(new NewAcl(new Uuid(7, 1), acl))));
    }

    private boolean mayListAcls(TestConnection client) {
        return succeeds(
                client,
                new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data());
    }

    private boolean mayCreateToken(String login) {
        return succeeds(broker.logIn(login), new CreateDelegationTokenRequestData());
    }

    private boolean succeeds(TestConnection client, ApiMessage request) {
        var api = ApiKeys.forId(request.apiKey());
        return new ResponseFrame(api, 3, broker.send(client, api, 3, request).value())
                .errors()
                .equals(Set.of(Errors.NONE));
    }
}
