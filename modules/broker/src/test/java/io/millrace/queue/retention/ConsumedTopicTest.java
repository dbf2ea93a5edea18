package io.millrace.queue.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.retention.GroupPosition;
import io.millrace.queue.retention.ConsumedTopic.Slowest;
import io.millrace.request.coordinator.CoordinatorRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// The rule of `retention.consumers` for partition 0, in a cluster with two group coordinators.
class ConsumedTopicTest {

    private static final Topic ORDERS = new Topic("orders", new Uuid(1, 1), List.of());
    private static final int COORDINATORS = 2;
    private static final Set<Integer> ALL = Set.of(0, 1);
    private static final Slowest NO_GROUP = new Slowest.Known(Optional.empty());
    private static final Slowest UNKNOWN = new Slowest.Unknown();

    private static Slowest slowest(List<String> consumers, Set<Integer> answered, GroupPosition... found) {
        var topic = new ConsumedTopic(ORDERS, List.of(), consumers, List.of(0), List.of());
        var answers = new ArrayList<Map<Integer, GroupPosition>>();
        for (int i = 0; i < topic.queries().size(); i++) answers.add(i < found.length ? Map.of(0, found[i]) : Map.of());
        return topic.slowest(0, COORDINATORS, answered, answers);
    }

    private static Slowest known(String group, long offset) {
        return new Slowest.Known(Optional.of(new GroupPosition(group, offset)));
    }

    @Test
    void theSlowestOfTheNamedGroupsCounts() {
        var consumers = List.of("billing", "audit");
        assertEquals(
                known("audit", 5),
                slowest(consumers, ALL, new GroupPosition("billing", 8), new GroupPosition("audit", 5)));
        assertEquals(
                known("audit", 8),
                slowest(consumers, ALL, new GroupPosition("billing", 8), new GroupPosition("audit", 8)),
                "the first by name");
    }

    @Test
    void aNamedGroupWithoutAnOffsetHasConsumedNothing() {
        assertEquals(known("audit", -1), slowest(List.of("billing", "audit"), ALL, new GroupPosition("billing", 8)));
    }

    @Test
    void withAStarOnlyGroupsThatConsumeTheTopicCount() {
        assertEquals(NO_GROUP, slowest(List.of("*"), ALL));
        assertEquals(known("billing", 8), slowest(List.of("*"), ALL, new GroupPosition("billing", 8)));
    }

    @Test
    void nothingIsKnownUntilTheCoordinatorsHaveAnswered() {
        int ofBilling = CoordinatorRuntime.partitionOf("billing", COORDINATORS);
        var position = new GroupPosition("billing", 8);
        assertEquals(known("billing", 8), slowest(List.of("billing"), Set.of(ofBilling), position));
        assertEquals(UNKNOWN, slowest(List.of("billing"), Set.of(1 - ofBilling), position));
        assertEquals(UNKNOWN, slowest(List.of("*"), Set.of(ofBilling), position), "others may know a slower group");
    }

    @Test
    void withoutAnyGroupInTheClusterNamedOnesHaveConsumedNothing() {
        var named = new ConsumedTopic(ORDERS, List.of(), List.of("billing"), List.of(0), List.of());
        assertEquals(known("billing", -1), named.slowest(0, 0, Set.of(), List.of(Map.of())));
        var all = new ConsumedTopic(ORDERS, List.of(), List.of("*"), List.of(0), List.of());
        assertEquals(NO_GROUP, all.slowest(0, 0, Set.of(), List.of(Map.of())));
    }

    /// The view `orders.paid`.
    static TopicView view(Uuid source) {
        if (!(HeaderFilter.parse("tag = 'paid'") instanceof HeaderFilter.Result.Valid(var filter)))
            throw new AssertionError();
        return new TopicView("orders.paid", new Uuid(2, 2), source, filter);
    }

    private static ConsumedTopic withView(String... consumers) {
        return new ConsumedTopic(ORDERS, List.of(view(ORDERS.id())), List.of(consumers), List.of(0), List.of());
    }

    private static Map<Integer, GroupPosition> at(String group, long offset) {
        return Map.of(0, new GroupPosition(group, offset));
    }

    /// Two queries for each group: `billing` reads both, and `audit` only the view.
    @Test
    void aGroupThatReadsAViewKeepsRecordsOfItsSource() {
        var named = withView("billing", "audit");
        assertEquals(
                List.of("orders", "orders.paid", "orders", "orders.paid"),
                named.queries().stream().map(query -> query.topic().topic()).toList());
        var billing = at("billing", 8);
        assertEquals(
                known("billing", 7),
                named.slowest(0, COORDINATORS, ALL, List.of(billing, at("billing", 7), Map.of(), at("audit", 9))));
        assertEquals(
                known("audit", 5),
                named.slowest(0, COORDINATORS, ALL, List.of(billing, Map.of(), Map.of(), at("audit", 5))));
        var all = withView("*");
        assertEquals(known("billing", 8), all.slowest(0, COORDINATORS, ALL, List.of(billing, at("audit", 9))));
        assertEquals(known("audit", 5), all.slowest(0, COORDINATORS, ALL, List.of(billing, at("audit", 5))));
    }

    @Test
    void groupsThatReadOnlyViewsHaveNotConsumedWhatTheseHide() {
        var found = List.of(Map.<Integer, GroupPosition>of(), at("audit", 9));
        assertEquals(known("audit", -1), withView("audit").slowest(0, COORDINATORS, ALL, found));
        assertEquals(known("audit", -1), withView("*").slowest(0, COORDINATORS, ALL, found));
    }
}
