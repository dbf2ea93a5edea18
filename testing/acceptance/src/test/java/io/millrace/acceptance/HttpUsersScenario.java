package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests users, ACLs and offset resets over HTTP.
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("security")
class HttpUsersScenario {

    private static final Map<String, String> SETTINGS = Map.of(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users",
            "User:ANONYMOUS");

    private static final String ACL = """
            {"principal": "User:billing", "permission": "allow", "operation": "read", \
            "resource_type": "topic", "resource_name": "orders", "pattern_type": "prefixed"}\
            """;

    @Test
    void aUserCanDoWhatItsAclsAllowUntilItIsDeleted() {
        try (var broker = BrokerProcess.start(SETTINGS)) {
            var admin = HttpApi.of(broker);
            admin.expect(201, "POST", "topics", "{\"name\": \"orders-eu\"}");
            admin.expect(400, "POST", "users", "{\"name\": \"billing\", \"password\": \"short\"}");
            admin.expect(201, "POST", "users", "{\"name\": \"billing\", \"password\": \"first password\"}");
            admin.expect(409, "POST", "users", "{\"name\": \"billing\", \"password\": \"first password\"}");
            assertEquals("billing", admin.get("users").at("/users/0/name").asText());

            var user = admin.as("billing", "first password");
            user.expect(403, "GET", "topics/orders-eu/search", "");
            user.expect(403, "GET", "users", "");
            user.expect(403, "GET", "acls", "");
            user.expect(403, "GET", "metrics/history", "");
            user.expect(403, "GET", "topics/orders-eu/history", "");
            user.expect(403, "GET", "nodes/1/settings", "");
            admin.expect(201, "POST", "acls", ACL);
            assertEquals("orders", admin.get("acls").at("/acls/0/resource_name").asText());
            user.expect(200, "GET", "topics/orders-eu/search", "");
            aWorkerNeedsTheRightsOfAKafkaClient(admin, user);
            ratesAreOnlyOfWhatAUserMayDescribe(admin, user);

            admin.expect(200, "PUT", "users/billing", "{\"password\": \"second password\"}");
            admin.as("billing", "second password").expect(200, "GET", "topics/orders-eu/search", "");
            var fields = "acls?principal=User:billing&permission=allow&operation=read&resource_type=topic"
                    + "&resource_name=orders&pattern_type=";
            admin.expect(404, "DELETE", fields + "literal", "");
            admin.expect(200, "DELETE", fields + "prefixed", "");
            assertEquals(0, admin.get("acls").at("/acls").size());
            admin.expect(200, "DELETE", "users/billing", "");
            admin.expect(404, "DELETE", "users/billing", "");
            onlyDenialsOutliveTheirUser(admin);
            anAdministratorCannotDeleteItselfHalfway(broker, admin);
        }
    }

    private static void anAdministratorCannotDeleteItselfHalfway(BrokerProcess broker, HttpApi admin) {
        admin.expect(201, "POST", "users", "{\"name\": \"ops\", \"password\": \"a long password\"}");
        broker.run("acl", "allow", "ops", "administrator");
        var acls = admin.get("acls");
        admin.as("ops", "a long password").expect(400, "DELETE", "users/ops?delete_acls=true", "");
        admin.as("ops", "a long password").expect(400, "DELETE", "users/ops", "");
        admin.expect(400, "POST", "users", "{\"name\": \"team:a\", \"password\": \"a long password\"}");
        admin.expect(400, "POST", "acls", ACL.replace("allow", "deny").replace("orders", "*.secret"));
        admin.expect(409, "POST", "acls", ACL.replace("allow", "deny").replace("User:billing", "Group:x"));
        assertEquals(acls, admin.get("acls"));
    }

    private static void onlyDenialsOutliveTheirUser(HttpApi admin) {
        admin.expect(201, "POST", "acls", ACL.replace("billing", "*"));
        for (boolean deletesAcls : List.of(false, true)) {
            admin.expect(201, "POST", "users", "{\"name\": \"billing\", \"password\": \"third password\"}");
            for (var type : List.of("topic", "group", "transactional_id"))
                admin.expect(201, "POST", "acls", ACL.replace("read", "all").replace("topic", type));
            admin.expect(201, "POST", "acls", ACL.replace("allow", "deny"));
            var deleted = admin.expect(200, "DELETE", "users/billing" + (deletesAcls ? "?delete_acls=true" : ""), "");
            assertEquals(deletesAcls ? 1 : 2, admin.get("acls").get("acls").size());
            assertEquals(4, deleted.get("acls").size());
            assertEquals(deletesAcls, deleted.get("acls_deleted").asBoolean());
        }
    }

    @Test
    void aTokenHasTheRightsOfItsOwnerUntilItIsRevoked() {
        try (var broker = BrokerProcess.start(SETTINGS)) {
            var admin = HttpApi.of(broker);
            admin.expect(201, "POST", "topics", "{\"name\": \"orders\"}");
            admin.expect(201, "POST", "users", "{\"name\": \"billing\", \"password\": \"first password\"}");
            admin.expect(201, "POST", "acls", ACL);
            admin.expect(403, "POST", "tokens", "");
            var user = admin.as("billing", "first password");
            var created = user.expect(201, "POST", "tokens", "");
            var secret = created.at("/token").asText();
            var path = "tokens/" + created.at("/token_id").asText();
            assertFalse(user.get("tokens").toString().contains(secret));

            var program = admin.with("Authorization", "Bearer " + secret);
            program.expect(403, "GET", "users", "");
            program.expect(403, "POST", "tokens", "");
            admin.with("Authorization", "Bearer " + secret.substring(0, 40) + "A".repeat(46))
                    .expect(401, "GET", "topics", "");
            user.expect(200, "POST", path + "/renew", "");
            user.expect(200, "DELETE", path + "?dry_run=true", "");
            program.get("topics/orders/messages");

            user.expect(200, "DELETE", path, "");
            program.expect(401, "GET", "topics/orders/messages", "");
            user.expect(404, "DELETE", path, "");
        }
    }

    /// Also for a user who may describe the cluster, and can therefore list all groups.
    private static void ratesAreOnlyOfWhatAUserMayDescribe(HttpApi admin, HttpApi user) {
        admin.expect(201, "POST", "acls", """
                {"principal": "User:billing", "permission": "allow", "operation": "describe", \
                "resource_type": "cluster", "resource_name": "kafka-cluster"}""");
        assertEquals(List.of("packers"), admin.get("metrics/rates").findValuesAsText("group_id"));
        var rates = user.get("metrics/rates");
        assertEquals(List.of("orders-eu"), rates.findValuesAsText("topic"));
        assertEquals(List.of(), rates.findValuesAsText("group_id"));
        user.expect(403, "GET", "consumer-groups/packers/history", "");
        admin.expect(
                200,
                "DELETE",
                "acls?principal=User:billing&permission=allow&operation=describe&resource_type=cluster&resource_name=kafka-cluster",
                "");
    }

    /// @param user may read the topic `orders-eu`
    private static void aWorkerNeedsTheRightsOfAKafkaClient(HttpApi admin, HttpApi user) {
        var worker = new HttpWorker(user, "packers", "orders-eu");
        var advice = worker.post(403, "receive", "{\"topics\": [\"orders-eu\"]}")
                .at("/next")
                .asText();
        assertTrue(advice.endsWith("millrace acl allow billing read group packers"), advice);
        var other = new HttpWorker(admin, "packers", "secrets");
        admin.expect(201, "POST", "topics", "{\"name\": \"secrets\"}");
        assertEquals(List.of(), other.receive(1, 0, ""));
        other.write("secret");
        var secret = other.receiveOne("");
        worker.acknowledge(403, "accept", secret, "");

        var rights = List.of("read group packers", "describe topic secrets");
        for (var right : rights) admin.expect(201, "POST", "acls", """
                {"principal": "User:billing", "permission": "allow", "operation": "%s", "resource_type": "%s", "resource_name": "%s"}""".formatted((Object[]) right.split(" ", -1)));
        worker.acknowledge(403, "accept", secret, "");
        assertEquals(List.of(), worker.receive(1, 0, ""));
        new HttpWorker(admin, "packers", "orders-eu").write("order");
        worker.post(403, "receive", "{\"topics\": [\"secrets\"]}");
        worker.post(403, "receive", "{\"topics\": [\"orders-eu\", \"secrets\"]}");
        worker.acknowledge(200, "accept", worker.receiveOne(""), "");
        for (var right : rights)
            admin.expect(
                    200,
                    "DELETE",
                    "acls?principal=User:billing&permission=allow&operation=%s&resource_type=%s&resource_name=%s"
                            .formatted((Object[]) right.split(" ", -1)),
                    "");
    }

    @Test
    void offsetsAreResetWithinTheMessagesThatThereAre() {
        try (var broker = BrokerProcess.start(SETTINGS)) {
            var api = HttpApi.of(broker);
            api.expect(201, "POST", "topics", "{\"name\": \"orders\", \"num_partitions\": 2}");
            for (int i = 0; i < 10; i++)
                api.expect(201, "POST", "topics/orders/messages", "{\"value\": %d, \"partition\": 0}".formatted(i));
            var group = "consumer-groups/billing/offsets";
            api.expect(200, "POST", group, """
                    {"topic": "orders", "partitions": [{"partition": 0, "offset": 8}]}\
                    """);
            assertEquals("8 to 5", reset(api, group, "-3", true));
            assertEquals("8 to 10", reset(api, group, "+100", true));
            assertEquals("8 to 5", reset(api, group, "committed-3", true));
            assertEquals("8 to 7 null to 0", reset(api, group, "end-3", true));
            assertEquals("8 to 10 null to 0", reset(api, group, "latest", true));
            assertEquals("8 to 4 null to 0", reset(api, group, "offset:4", true));
            assertEquals("8", api.get(group).at("/offsets/0/offset").asText());
            assertEquals("8 to 0 null to 0", reset(api, group, "1970-01-01T00:00:00Z", false));
            assertEquals("0", api.get(group).at("/offsets/0/offset").asText());
            api.expect(400, "POST", group + "/reset", "{\"topic\": \"orders\", \"to\": \"soon\"}");
        }
    }

    private static String reset(HttpApi api, String group, String to, boolean isPreview) {
        var body = "{\"topic\": \"orders\", \"to\": \"%s\", \"dry_run\": %b}".formatted(to, isPreview);
        var moves = new StringJoiner(" ");
        for (var move : api.expect(200, "POST", group + "/reset", body).at("/moves"))
            moves.add(move.at("/from").asText() + " to " + move.at("/to").asText());
        return moves.toString();
    }
}
