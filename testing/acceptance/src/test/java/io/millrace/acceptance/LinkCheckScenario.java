package io.millrace.acceptance;

import static io.millrace.acceptance.LinkOperator.assertShows;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A link from Apache Kafka whose user has half the permissions.
@MillraceOnly("Kafka has no links")
@Tag("nightly")
@Tag("links")
@Weight(2)
class LinkCheckScenario {

    @Test
    void whatTheUserOfTheLinkCannotSeeAndTheUsersOfAclsAreReported() {
        var settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "offsets.retention.minutes",
                "99999");
        try (var kafka = BrokerProcess.start(
                        new ApacheKafka(Programs.jars("kafka-broker")), settings, BrokerSetup.Detour.NONE);
                var millrace = BrokerProcess.start(Map.of())) {
            var source = new LinkOperator(kafka.bootstrap());
            var operator = new LinkOperator(millrace.bootstrap());
            source.run("topic create orders");
            source.run("acl allow billing read group '*'");
            source.run("acl allow billing read topic 'pii.*'");
            source.awaitOutput("acl list", "pii.");
            String[] expected = {
                "hidden groups get no offsets",
                "every topic that 'pii.*' selects",
                "User:billing, who does not exist here",
                "enforces none",
                "offsets.retention.minutes=99999"
            };
            var create = "link create old --topics orders pii.* --acls --from " + kafka.bootstrap();

            assertShows(operator.type(create + " --dry-run").exits(0).err(), expected);
            assertShows(operator.run(create + " --json"), expected);
            assertShows(operator.type("link check old").exits(1).out(), expected);
            assertShows(operator.run("link verify old"), "not compared: the link's user may not describe every topic");
            try (var consumer = new KafkaConsumer<>(
                    Map.<String, Object>of("bootstrap.servers", millrace.bootstrap(), "group.id", "hidden"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.subscribe(List.of("orders"));
                Await.until(
                        "the group to wait",
                        () -> consumer.poll(Duration.ofMillis(200)).isEmpty()
                                && operator.type("link status old").out().contains("group hidden waits"));
                assertShows(operator.type("link status old").out(), "let the link's user describe the group");
            }
            assertShows(
                    operator.type("link promote old --yes").exits(2).err(),
                    "needs your consent: link old: the link's user may not describe every topic");
            var refusal = HttpApi.of(millrace).expect(409, "POST", "links/old/promote", "");
            assertShows(
                    refusal.at("/costs").toString(), "hidden topics are not copied", "hidden groups get no offsets");
            assertShows(operator.type("link promote old --allow-loss").exits(0).err(), expected);
        }
    }
}
