package io.millrace.sim.link;

import static io.millrace.sim.link.TestLink.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.SourceConfig;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a link leaves behind shows in its status and in its check.
@Tag("full")
class OmissionsTest {
    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    private void create(NamePatterns topics, NamePatterns groups) {
        link.create(new LinkSpec(
                source.site.bootstrap(),
                topics,
                "",
                groups,
                true,
                false,
                LinkSpec.FROM_BEGINNING,
                LinkSpec.UNLIMITED,
                new TreeMap<>()));
    }

    private List<String> check() {
        var checked = (LinkAnswer.Checked) mirror.run(new LinkRequest.Check(TestLink.NAME));
        return checked.differences().stream()
                .map(difference -> difference.reason().split("[,:]", -1)[0])
                .sorted()
                .toList();
    }

    @Test
    void theLagIsUnknownUntilEverySelectedTopicIsCopied() {
        source.createTopic("t", 1);
        source.createTopic("u", 1);
        mirror.createTopic("u", 1);
        create(NamePatterns.ALL, NamePatterns.ALL);
        sites.untilEquals(Lag.NONE, () -> link.mirror("t").lag());
        assertNull(link.status().lag());
        assertEquals(List.of("u"), link.status().uncopiedTopics());

        source.killAll();
        sites.until(link::status, status -> status.troubles().size() > 1);
        assertEquals(List.of("u"), link.status().uncopiedTopics(), "also in a disaster");

        source.restart();
        sites.ok(mirror.admin.deleteTopic("u"));
        link.awaitCurrent();
        assertEquals(List.of(), link.status().uncopiedTopics());
    }

    @Test
    void aViewWithoutItsTopicStopsThePromotion() {
        source.createTopic("t", 1);
        source.createTopic("u", 1);
        var view = new CreateTopicsRequestData.CreatableTopic()
                .setName("v")
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1);
        new TreeMap<>(Map.of("view.source", "u", "view.filter", "a = 'b'"))
                .forEach((name, value) -> view.configs()
                        .add(new CreateTopicsRequestData.CreatableTopicConfig()
                                .setName(name)
                                .setValue(value)));
        var request = new CreateTopicsRequestData();
        request.topics().add(view);
        source.send(1, request, 7);
        create(NamePatterns.of("t", "v"), NamePatterns.ALL);

        link.beginPromotion(30_000);

        sites.until(link::status, status -> status.progress().contains("rolled back: v does not follow"));
    }

    @Test
    void aMirrorOfTheSourceIsMissingIfTheDirectLinkDoesNotSelectIt() {
        var origin = sites.start(1);
        origin.createTopic("t", 1);
        origin.createTopic("u", 1);
        source.link("first", origin, "");
        mirror.run(new LinkRequest.Create(
                "direct", LinkSpec.of(origin.site.bootstrap(), NamePatterns.of("t"), ""), SourceConfig.NONE, false));
        create(NamePatterns.ALL, NamePatterns.ALL);

        sites.untilEquals(List.of("u"), () -> link.status().uncopiedTopics());
    }

    @Test
    void aTopicThatAnotherLinkCopiesIsNotMissing() {
        source.createTopic("t", 1);
        mirror.link("first", source, "");
        create(NamePatterns.ALL, NamePatterns.ALL);

        var status = sites.until(link::status, found -> !found.troubles().isEmpty());

        assertContains("another link copies t", status.troubles().toString());
        assertEquals(List.of(), status.uncopiedTopics());
    }

    @Test
    void theCheckNamesOverlookedReadersAndPatternsWithoutAMatch() {
        source.createTopic("t", 1);
        source.createTopic("u", 1);
        source.commit("billing-eu", "t", 0, 0);
        source.commit("stays", "t", 0, 0);
        source.commit("unrelated", "u", 0, 0);
        sites.ok(source.client.setShareStart("q", "t", 0, 0));
        create(NamePatterns.of("t", "t.*"), new NamePatterns(List.of("billing.*"), List.of("stays")));

        assertEquals(
                List.of(
                        "'billing.*' matches no group that the link's user may see",
                        "'t.*' matches no topic that the link's user may see",
                        "group billing-eu reads t but is not selected",
                        "share group q reads t but is not selected"),
                check());
    }

    @Test
    void theCheckNamesWhatTheReadersNeedBesides() {
        for (var topic : List.of(
                "t",
                "u",
                "unwanted",
                "app-n-changelog",
                "app-n-repartition",
                "app-2-n-changelog",
                "connect-offsets",
                "order-status")) source.createTopic(topic, 1);
        for (var topic : List.of("t", "u", "unwanted", "app-n-repartition")) source.commit("app", topic, 0, 0);
        source.commit("app-2", "u", 0, 0);
        source.commit("connect-sink", "t", 0, 0);
        create(new NamePatterns(List.of("t"), List.of("unwanted", "*-changelog")), NamePatterns.ALL);

        assertEquals(
                List.of(
                        "group app needs app-n-changelog",
                        "group app needs app-n-repartition",
                        "group app needs u",
                        "group connect-sink needs connect-offsets"),
                check());
    }

    @Test
    void aClusterMayKeepItsOwnSchemas() {
        source.createTopic("t", 1);
        source.createTopic("_schemas", 1);
        mirror.createTopic("_schemas", 1);
        create(NamePatterns.ALL, NamePatterns.ALL);

        sites.untilEquals(Lag.NONE, () -> link.status().lag());
        assertContains("another topic _schemas", link.status().troubles().toString());
        assertEquals(List.of(), link.status().uncopiedTopics());
    }

    @Test
    void aPatternMayWaitForNamesToCome() {
        source.createTopic("t", 1);
        create(NamePatterns.of("t", "later-*"), NamePatterns.of("later-*"));

        assertEquals(List.of(), check());
    }
}
