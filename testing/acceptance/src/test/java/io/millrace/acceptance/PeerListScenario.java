package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How nodes find each other: at their first start, after a move, and after a start without their disks.
@Tag("full")
@Tag("cluster")
@MillraceOnly("Kafka's nodes are given their cluster id")
class PeerListScenario {
    private static final List<String> TOKEN = List.of("--token", "7".repeat(64));

    private final List<BrokerProcess> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        // closing a node deletes its directory, in which a later node may still be writing
        nodes.reversed().forEach(BrokerProcess::close);
    }

    @Test
    void listedNodesFormOneClusterThatSurvivesNewAddressesAndASecondCluster() {
        var listed = Stream.generate(() -> BrokerSetup.temporary(Map.of(), BrokerSetup.Detour.NONE))
                .limit(3)
                .toList();
        var voters = listed.stream()
                .map(setup -> setup.port() + "@" + setup.clusterAddress())
                .collect(Collectors.joining(","));
        for (var setup : listed.reversed())
            launch(setup, "--set=controller.quorum.voters=" + voters, "--set=node.id=" + setup.port());
        nodes.forEach(BrokerProcess::awaitReady);
        nodes.getLast().awaitLog("changed the voters to");
        nodes.getFirst().run("topic", "create", "orders", "--replicas", "3");
        nodes.getFirst().run("produce", "orders", "first order");
        nodes.forEach(BrokerProcess::kill9);

        var moved = listed.stream()
                .map(setup -> BrokerSetup.in(setup.home(), Map.of(), setup.detour()))
                .toList();
        var join = "--join=" + moved.getFirst().clusterAddress();
        var running = moved.stream().map(setup -> launch(setup, join)).toList();
        running.forEach(BrokerProcess::awaitReady);
        assertEquals(List.of("first order"), running.getLast().values("orders"));

        running.get(0).kill9();
        running.get(1).kill9();
        running.get(2).signal("STOP");
        for (var setup : moved)
            setup.settings().put("log.dirs", setup.home().resolve("empty").toString());
        var pair = List.of(launch(moved.get(0)), launch(moved.get(1), join));
        pair.forEach(BrokerProcess::awaitReady);
        running.get(2).signal("CONT");
        for (var node : pair) node.awaitLog("stopping: this node has begun a new cluster");
    }

    private BrokerProcess launch(BrokerSetup setup, String... options) {
        nodes.add(BrokerProcess.launch(new Millrace(), setup, TOKEN, options));
        return nodes.getLast();
    }
}
