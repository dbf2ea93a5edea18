package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.CliRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.json.JsonOutput;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// People and applications log in at a real OpenID Connect provider, and have the permissions of their groups.
@MillraceOnly("Kafka has neither a console nor groups of users")
@Tag("full")
@Tag("security")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
@Weight(4)
class SingleSignOnScenario {

    private static final String SIGN_ON = "Log in with single sign-on";

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static SingleSignOnCluster cluster;

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        cluster = new SingleSignOnCluster();
        browser = Browser.open();
        try (var admin = TestTopics.admin(cluster.openAddress())) {
            var topics = Stream.of("orders", "salaries").map(name -> new NewTopic(name, Map.of(0, List.of(2))));
            TestTopics.get(admin.createTopics(topics.toList()).all());
        }
        var file = Files.writeString(cluster.directory.resolve("acls.yaml"), """
                acls:
                  - {user: "Group:staff", allow: [read, write], resource: "topic *"}
                """);
        run("apply -f " + file).exits(0);
        assertEquals(
                "", run("acl deny Group:interns all topic salaries").exits(0).err());
    }

    @Test
    void theCommandLineChecksTheGroupsOfAUser() {
        run("acl check ann read topic salaries").exits(1);
        run("acl check ann read topic salaries --member-of staff").exits(0);
        var denied = run("acl check ann read topic salaries --member-of staff --member-of interns")
                .exits(1);
        assertTrue(denied.out().contains("Group:interns must not"), denied.out());
    }

    @Test
    void aKafkaClientHasThePermissionsOfItsGroups() {
        cluster.provider.setGroups("orders-app", "staff", "interns");
        try (var admin = Admin.create(cluster.clientSettings("orders-app"))) {
            var topics = TestTopics.get(admin.listTopics().names());
            assertTrue(topics.contains("orders") && !topics.contains("salaries"), topics.toString());
        }
    }

    /// Node 2 leads the topics, so node 1 forwards the requests.
    @Test
    void eachBearerTokenOfAUserHasItsOwnGroupsAtEveryNode() throws Exception {
        for (int port : cluster.httpPorts) {
            var staff = application(port, "staff");
            var intern = application(port, "staff", "interns");
            staff.expect(201, "POST", "topics/salaries/messages", "{\"value\": 1}");
            intern.expect(403, "POST", "topics/salaries/messages", "{\"value\": 1}");
            intern.get("topics/orders/messages");
        }
    }

    @Test
    void anAdministratorLogsInAddsAnAclForAGroupAndLogsOut() {
        cluster.provider.setGroups("ann", "admins");
        logIn("ann", "#/users");
        browser.awaitText("main", "Group:staff");
        assertEquals("", browser.run("return location.search").asText());
        browser.click(".title:has(h2) button");
        browser.type("dialog input[name=principal]", "Group:auditors");
        browser.type("dialog input[name=resource_name]", "orders");
        browser.clickText("Add");
        browser.awaitText("main", "Group:auditors");
        var audited = Pattern.compile("User:ann.*CreateAcls.*\"groups\":\\[\"Group:admins\"]");
        Await.until("the audit log", () -> audited.matcher(cluster.log()).find());

        var ticket = browser.run("return import('./console/api.js').then(api => api.sessionTicket())")
                .asText();
        logOut();
        expect(401, "POST", "/sso/renew", Map.of("body", Map.of("ticket", ticket)));
        expect(401, "GET", "topics", Map.of());
        assertFalse(cluster.log().contains("console-secret"));
    }

    @Test
    void anExpiredSessionIsRenewedWithTheNewGroups() {
        cluster.provider.setGroups("hasty", "staff");
        logIn("hasty", "#/topics");
        browser.awaitText("main", "salaries");
        var schema = Map.of("body", Map.of("schema", "\"bytes\""));
        expect(200, "POST", "/subjects/salaries-value/versions", schema);

        cluster.provider.setGroups("hasty", "staff", "interns");
        Await.until(
                "the denial",
                () -> send("GET", "topics/salaries/messages", Map.of())
                                .get("status")
                                .asInt()
                        == 403);
        expect(403, "POST", "/subjects/salaries-value/versions", schema);
        expect(200, "GET", "topics/orders/messages", Map.of());
        logOut();
    }

    /// While the request waits, another request replaces the token with a token that has expired by now.
    @Test
    void aSlowRequestRenewsTheSessionInsteadOfAskingForALogin() {
        cluster.provider.setGroups("dora", "staff");
        logIn("dora", "#/no-such-page");
        var status = browser.run("""
                return import('./console/api.js').then(api => {
                  const expire = token => api.loginWithSession({user: 'dora', token, ticket: api.sessionTicket()});
                  expire('first');
                  const response = api.get('topics');
                  expire('second');
                  return response.then(() => 200, problem => problem.status);
                })""");
        assertEquals(200, status.asInt());
        logOut();
    }

    @Test
    void aChangeThatMayHaveBeenCarriedOutIsNotRepeatedAfterARenewal() {
        cluster.provider.setGroups("emil", "staff");
        logIn("emil", "#/no-such-page");
        var problem = new JsonOutput();
        Problem.unansweredAtEndOfLogin().writeTo(problem);
        browser.run("""
                const [real, body] = [window.fetch, arguments[0]];
                window.fetch = async (url, options) => {
                  if (options.method !== 'POST') return real(url, options);
                  window.fetch = real;
                  return new Response(body, {status: 401});
                }""", new String(problem.toBytes(), StandardCharsets.UTF_8));
        expect(504, "POST", "topics/orders/messages", Map.of("body", Map.of("value", 1)));
        logOut();
    }

    @Test
    void passwordsStillWorkAndTheProviderCannotNameTheirUsers() throws Exception {
        var admin = application(cluster.httpPorts.getFirst(), "admins");
        admin.expect(201, "POST", "users", "{\"name\": \"carl\", \"password\": \"carl-secret\"}");
        admin.as("carl", "carl-secret").get("topics");

        admin.expect(201, "POST", "users", "{\"name\": \"orders-app\", \"password\": \"app-secret\"}");
        admin.expect(401, "GET", "topics", "");
        run("user delete orders-app --yes").exits(0);
        Await.until("the name is free", () -> admin.send("GET", "topics", "").status() == 200);
    }

    @Test
    void aResponseToALoginOfAnotherBrowserIsRefused() {
        browser.open(cluster.balancer.uri("?code=c&state=s"));
        browser.awaitText("dialog", "not started in this tab");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aLogoutWithoutAQuorumSaysSoAndCanBeRepeated() throws Exception {
        cluster.provider.setGroups("fred", "staff");
        logIn("fred", "#/topics");
        cluster.killFirstNode();
        browser.clickText("Log out");
        browser.awaitText("dialog", "could not record the logout");

        cluster.restartFirstNode();
        browser.clickText("Try again");
        browser.clickText("Sign out");
        assertEquals("Log in", browser.text("dialog h2"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void sessionsOutlastTheProviderAndNewLoginsSayThatItIsDown() {
        cluster.provider.setGroups("bill", "staff");
        logIn("bill", "#/topics");
        cluster.provider.close();
        expect(200, "GET", "topics/orders/messages", Map.of());
        browser.clickText("Log out");
        browser.awaitText("dialog", "logged out here, but not at the identity provider");
        browser.clickText(SIGN_ON);
        browser.awaitText("dialog .error", "no connection");
    }

    @Test
    void aDelegationTokenOfAProvidersUserCannotBeRenewedBeyondItsFirstDay() throws Exception {
        for (int port : cluster.httpPorts) {
            var token = application(port, "staff").expect(201, "POST", "tokens", "");
            assertEquals(token.required("expires"), token.required("renewable_until"));
        }
    }

    private static CliRun run(String command) {
        return CliRun.at(cluster.openAddress(), new byte[0], command.split(" ", -1));
    }

    private static HttpApi application(int port, String... groups) throws Exception {
        cluster.provider.setGroups("orders-app", groups);
        var token = cluster.provider.fetchToken("orders-app", cluster.authority.toTrustStore());
        return new HttpApi(
                path -> URI.create("http://127.0.0.1:" + port + path), Map.of("Authorization", "Bearer " + token));
    }

    private static void logIn(String person, String page) {
        browser.open(URI.create("about:blank"));
        browser.open(cluster.balancer.uri(page));
        browser.clickText(SIGN_ON);
        browser.type("input[name=person]", person);
        browser.clickText("Continue");
        assertEquals(person, browser.text("#session span"));
    }

    private static void logOut() {
        browser.clickText("Log out");
        browser.clickText("Sign out");
        assertEquals("Log in", browser.text("dialog h2"));
    }

    private static void expect(int status, String method, String target, Map<String, ?> options) {
        var outcome = send(method, target, options);
        assertEquals(status, outcome.get("status").asInt(), outcome::toString);
    }

    /// Sends a request as the pages of the console do.
    private static JsonNode send(String method, String target, Map<String, ?> options) {
        return browser.run("""
                return import('./console/api.js').then(api => api.send(...arguments))
                  .then(() => ({status: 200}), ({status, message}) => ({status, message}))""", method, target, options);
    }
}
