package io.millrace.metadata.rights;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand.AddDeadLetterSources;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rights for copies of records. The tenant `acme` has consumed the topic `prices`, which is not its own.
class EffectiveRightsTest {

    private final ClusterWithAcls cluster = populate(new ClusterWithAcls(false));

    private static ClusterWithAcls populate(ClusterWithAcls cluster) {
        return cluster.tenant("acme")
                .tenant("beta")
                .create("prices", "acme.jobs", "beta.jobs")
                .reject("acme.a", "prices", "dlq.acme.a")
                .reject("acme.b", "dlq.acme.a", "dlq.acme.b")
                .reject("acme.own", "acme.jobs", "dlq.acme.own")
                .reject("acme.c", "acme.jobs", "dlq.acme.mixed")
                .reject("acme.c", "prices", "dlq.acme.mixed")
                .view("acme.prices", "prices", "acme")
                .view("acme.dead", "dlq.acme.a", "acme")
                .view("acme.dead.by.admin", "dlq.acme.a", "admin")
                .reject("acme.d", "acme.prices", "dlq.acme.viewed")
                .inherit("dlq.old", "prices", "gone")
                .allow("acme all topic dlq.old");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # what has the data, the permission for its source, an ACL that denies a part of that
            read topic dlq.acme.a,           read topic prices, read topic pri*
            read topic dlq.acme.b,           read topic prices, read topic pri*
            read topic dlq.acme.mixed,       read topic prices, read topic pri*
            read topic dlq.acme.viewed,      read topic prices, read topic pri*
            read topic dlq.old,              read topic prices, all topic pri*
            delete topic dlq.acme.a,         delete topic prices, delete topic pri*
            describe group dlq.acme.a.redrive, read topic prices, read topic pri*
            read topic acme.prices,          read topic prices, read topic pri*
            read topic acme.dead,            read topic prices, read topic pri*
            read topic acme.dead.by.admin,   read topic prices, read topic pri*
            read topic __delayed_records,    read topic *,      read topic prices
            delete topic __delayed_records,  delete topic *,    delete topic prices
            read topic _schemas,             describe topic *,  all topic prices
            write topic _schemas,            all topic *,       write topic prices
            read topic __consumer_offsets,   describe group *,  all group beta.*
            read topic __share_group_state,  describe group *,  all group beta.*
            read topic __transaction_state,  describe transactional_id *, all transactional_id beta.*
            """)
    void aCopyFollowsTheRightForItsSource(String copy, String right, String denial) {
        cluster.allow("acme all topic _*");
        assertFalse(cluster.allows("acme " + copy), "without the permission");
        assertTrue(cluster.allow("acme " + right).allows("acme " + copy), "granted");
        assertFalse(cluster.deny("acme " + denial).allows("acme " + copy), "denied");
        assertTrue(cluster.remove("acme " + denial).allows("acme " + copy), "not denied any more");
        assertFalse(cluster.remove("acme " + right).allows("acme " + copy), "revoked");
        assertTrue(cluster.allows("admin " + copy));
    }

    @Test
    void aTenantUsesItsOwnDeadLettersButDoesNotWriteThem() {
        for (var right : List.of("read", "describe", "delete", "alter_configs")) {
            assertTrue(cluster.allows("acme %s topic dlq.acme.own".formatted(right)), right);
            assertFalse(cluster.allows("beta %s topic dlq.acme.own".formatted(right)), right);
        }
        assertFalse(cluster.allows("acme write topic dlq.acme.own"));
        assertTrue(cluster.allows("acme read group dlq.acme.own.redrive"));
        assertTrue(cluster.allows("acme write transactional_id dlq.acme.own.redrive"));
        assertFalse(cluster.allow("acme read topic prices").allows("acme write transactional_id dlq.acme.a.redrive"));
        assertFalse(cluster.deny("acme read topic dlq.*").allows("acme read topic dlq.acme.own"));
    }

    @Test
    void aReaderOfTheSourceNeedsTheGroupOrAnAcl() {
        assertFalse(cluster.allow("beta read topic prices").allows("beta read topic dlq.acme.a"));
        assertFalse(cluster.allows("beta describe topic dlq.acme.a"));
        assertTrue(cluster.allow("beta describe group acme.a").allows("beta describe topic dlq.acme.a"));
        assertTrue(cluster.allow("beta read topic dlq.*").allows("beta read topic dlq.acme.a"));
        assertFalse(cluster.allows("beta read topic dlq.acme.own"));
    }

    @Test
    void aTopicThatTheClusterHasNotCreatedNeedsAnAcl() {
        cluster.inherit("dlq.shared").reject("beta.a", "beta.jobs", "dlq.shared");
        assertFalse(cluster.allows("beta read topic dlq.shared"));
        assertTrue(cluster.allow("beta read topic dlq.shared").allows("beta read topic dlq.shared"));
    }

    @Test
    void aViewPassesOnTheRightOfItsCreator() {
        cluster.view("public", "prices", "admin")
                .allow("clerk read topic public")
                .allow("clerk read topic acme.prices");
        cluster.allow("clerk read group clerks").reject("clerks", "public", "dlq.clerks");
        cluster.allow("clerk read topic dlq.old");
        for (var topic : List.of("public", "dlq.clerks", "dlq.old"))
            assertTrue(cluster.allows("clerk read topic " + topic), topic);
        assertFalse(cluster.allows("clerk read topic acme.prices"));
        assertTrue(cluster.allow("acme read topic prices").allows("clerk read topic acme.prices"));
        cluster.deny("clerk read topic prices");
        for (var topic : List.of("public", "dlq.clerks", "dlq.old", "acme.prices"))
            assertFalse(cluster.allows("clerk read topic " + topic), topic);
    }

    @Test
    void deletingWhatIsInBetweenOpensNothing() {
        cluster.delete("acme.prices").create("acme.prices");
        assertFalse(cluster.allows("acme read topic dlq.acme.viewed"));
        cluster.delete("dlq.acme.a").reject("acme.a", "acme.jobs", "dlq.acme.a");
        assertTrue(cluster.allows("acme read topic dlq.acme.a"), "the new topic has only its own sources");
        assertFalse(cluster.allows("acme read topic dlq.acme.b"));
        assertFalse(cluster.delete("prices").allows("acme read topic dlq.acme.mixed"));
        assertEquals(Map.of(), cluster.image().provenance().viewCreators(), "they end with their views");
    }

    @Test
    void theLackOfAclsDoesNotOpenCopies() {
        var open = populate(new ClusterWithAcls(true));
        assertTrue(open.allows("stranger read topic prices"));
        for (var topic : List.of("dlq.acme.own", "__delayed_records", "_schemas", "__consumer_offsets"))
            assertFalse(open.allows("stranger read topic " + topic), topic);
        assertFalse(open.allows("stranger write topic dlq.acme.own"));
        assertFalse(open.allows("stranger delete topic dlq.acme.own"));
        assertTrue(new ClusterWithAcls(true).allows("stranger read topic __delayed_records"));
    }

    @Test
    void toolsGetKafkasInternalTopicsByName() {
        cluster.allow("monitor read topic __consumer_offsets").allow("monitor read topic __delayed_records");
        assertTrue(cluster.allows("monitor read topic __consumer_offsets"));
        assertFalse(cluster.allows("monitor read topic __delayed_records"));
        assertFalse(cluster.deny("monitor all group beta.*").allows("monitor read topic __consumer_offsets"));
    }

    @Test
    void deadLettersGoBackOnlyToTheirRealSources() {
        assertTrue(cluster.mayRedrive("dlq.acme.a", "prices"));
        assertTrue(cluster.mayRedrive("dlq.acme.viewed", "prices"));
        assertFalse(cluster.mayRedrive("dlq.acme.a", "beta.jobs"));
        assertFalse(cluster.delete("prices").create("prices").mayRedrive("dlq.acme.a", "prices"), "another topic");
        assertTrue(cluster.reject("acme.a", "prices", "dlq.acme.a").mayRedrive("dlq.acme.a", "prices"));
        assertFalse(cluster.allow("acme write topic dlq.acme.a").mayRedrive("dlq.acme.a", "prices"));
    }

    @Test
    void headersOfClientsAreFollowedOnlyWhereAllOfThemMayWrite() {
        cluster.create("acme.jobs.DLT");
        assertTrue(cluster.mayRedrive("acme.jobs.DLT", "acme.jobs"));
        assertFalse(cluster.mayRedrive("acme.jobs.DLT", "prices"));
        assertFalse(cluster.mayRedrive("dlq.old", "prices"));
        assertTrue(cluster.allow("acme write topic prices").mayRedrive("acme.jobs.DLT", "prices"));
        assertFalse(cluster.deny("* write topic prices 10.0.0.9").mayRedrive("acme.jobs.DLT", "prices"));
        assertFalse(cluster.allow("* write topic acme.jobs.DLT").mayRedrive("acme.jobs.DLT", "acme.jobs"));
    }

    @Test
    void aRedriveOfAViewGoesByTheWritersOfItsSource() {
        cluster.create("acme.jobs.DLT").view("failed", "acme.jobs.DLT", "admin");
        assertTrue(cluster.mayRedrive("failed", "acme.jobs"));
        assertFalse(cluster.mayRedrive("failed", "prices"));
        assertTrue(cluster.mayRedrive("acme.dead", "prices"), "nobody writes to the source of this view");
    }

    @Test
    void theNumberOfSourcesIsLimited() {
        var sources = IntStream.range(0, DeadLetterSources.MAX_SOURCES)
                .mapToObj(i -> new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "g" + i, "t", Uuid.ONE_UUID, ""))
                .toList();
        var response = cluster.execute(new AddDeadLetterSources("dlq.acme.a", sources, null));
        assertEquals(
                Errors.POLICY_VIOLATION,
                assertInstanceOf(ControllerResponse.Refused.class, response).code());
    }
}
