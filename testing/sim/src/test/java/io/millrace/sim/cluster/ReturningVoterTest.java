package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The first of four nodes comes back after its vote and its replicas have moved.
class ReturningVoterTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite cluster =
            sites.startFirstNode(4, Map.of("cluster.balance", "true", "cluster.balance.grace.ms", "2000"));
    private final Site site = cluster.site;

    @Test
    void itSetsNoReplicaAside() {
        grow();
        loseFirstNode();

        awaitReturn();

        assertEquals(
                List.of(),
                site.files(1).stream()
                        .map(Path::toString)
                        .filter(file -> file.contains("-stray"))
                        .toList());
    }

    @Test
    void itVotesAgainWithAnOlderDisk() {
        grow();
        var restore = site.snapshot(1);
        cluster.createTopic("later", 1);
        loseFirstNode();

        restore.run();

        awaitReturn();
    }

    @Test
    void itDoesNotStayAClusterOfItsOwnWithADiskFromWhenItWasAlone() {
        sites.untilEquals(List.of(1), this::voters);
        var restore = site.snapshot(1);
        grow();
        loseFirstNode();

        restore.run();

        awaitReturn();
    }

    private void grow() {
        cluster.restart();
        sites.untilEquals(List.of(1, 2, 3), this::voters);
        cluster.createTopic("orders", 4);
        for (int partition = 0; partition < 4; partition++) cluster.write("orders", partition, "before");
        sites.runFor(3_000);
    }

    private void loseFirstNode() {
        cluster.kill(1);
        sites.untilEquals(List.of(2, 3, 4), this::voters);
        sites.until(
                "its replicas have moved",
                () -> site.image().topic("orders").orElseThrow().partitions().stream()
                        .noneMatch(state -> state.replicas().contains(1)));
        cluster.write("orders", 0, "meanwhile");
    }

    private void awaitReturn() {
        sites.until("it votes again", () -> {
            site.start(1);
            return site.knowsEverywhere(image -> image.properties().voters().equals(List.of(1, 2, 3)));
        });
        assertEquals(List.of("before", "meanwhile"), cluster.read("orders", 0));
    }

    private List<Integer> voters() {
        return site.image().properties().voters();
    }
}
