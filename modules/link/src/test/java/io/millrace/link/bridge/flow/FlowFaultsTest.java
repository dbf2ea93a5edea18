package io.millrace.link.bridge.flow;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.link.bridge.message.AmqpMessage;
import io.millrace.link.bridge.message.Place;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Both directions of a bridge under failed sends, confirms out of order, and restarts of either side and the
/// bridge.
@Tag("seeds")
class FlowFaultsTest {

    private static final Place TOPIC = new Place("millrace", "orders");
    private static final Place EXCHANGE = new Place("rabbit", "orders");
    private static final Route IN = new Route(EXCHANGE, TOPIC, true);
    private static final Route OUT = new Route(TOPIC, EXCHANGE, true);
    private static final int MAX_STEPS = 20_000;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyMessageArrivesOrIsSetAside(boolean isInbound) {
        for (int seed = 1; seed <= Seeds.count(300); seed++) {
            var random = new Random(seed);
            var kinds = List.of(FakeSides.OVERSIZED, isInbound ? FakeSides.OVERSIZED : FakeSides.UNROUTABLE);
            var bodies = IntStream.range(0, 40)
                    .mapToObj(i -> (random.nextInt(10) == 0 ? kinds.get(i % 2) : "good") + i)
                    .toList();
            var sides =
                    new FakeSides(seed, bodies.stream().map(FakeSides::message).toList());
            sides.faultPercent = random.nextInt(20);

            assertDoesNotThrow(() -> run(sides, isInbound, IN), "seed " + seed);

            var byGood = bodies.stream()
                    .collect(Collectors.partitioningBy(body -> body.startsWith("good"), Collectors.toSet()));
            assertEquals(byGood.get(true), Set.copyOf(sides.storedBodies()), "seed " + seed);
            assertEquals(byGood.get(false), sides.refused, "seed " + seed);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOutageUsesUpNoDeliveriesAndKeepsTheOrder(boolean isInbound) throws Exception {
        var bodies = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
        var sides = new FakeSides(1, bodies.stream().map(FakeSides::message).toList());
        var flow = sides.newFlow(isInbound, IN);
        sides.isReceiverDown = true;
        for (int i = 0; i < 50; i++) assertThrows(IOException.class, () -> flow.step(1));
        assertTrue(sides.deliveries <= 8, "only one batch is held");

        sides.isReceiverDown = false;
        for (int i = 0; i < 30; i++) flow.step(1);

        assertEquals(bodies, sides.storedBodies());
        assertEquals(30, sides.deliveries);
    }

    @Test
    void aCopyDoesNotGoBackToWhereItCameFrom() throws Exception {
        var original = List.of(FakeSides.message("a"));
        var inTopic = carry(original, true, IN).stored;
        var inExchange = carry(original, false, OUT).stored;

        assertEquals(List.of(), carry(inTopic, false, OUT).stored);
        assertEquals(List.of(), carry(inExchange, true, IN).stored);
        var elsewhere = new Place("rabbit", "audit");
        assertEquals(
                List.of("a"),
                carry(inTopic, false, new Route(TOPIC, elsewhere, true)).storedBodies());
    }

    @Test
    void aCopyDoesNotGoBackUnderAnotherNameOfItsCluster() throws Exception {
        var inTopic = carry(List.of(FakeSides.message("a")), true, IN).stored;
        var route = new Route(TOPIC, new Place("rabbit@second", "orders"), true);
        assertEquals(List.of("a"), carry(inTopic, false, route).storedBodies());

        for (int seed = 1; seed <= 20; seed++) {
            var sides = new FakeSides(seed, inTopic);
            sides.aliases.add(EXCHANGE.id());
            sides.maySkip = true;
            sides.faultPercent = 30;
            run(sides, false, route);
            assertEquals(List.of(), sides.stored, "seed " + seed);
        }
    }

    @Test
    void aNewMessageWithTheHeadersOfACopyIsCarried() throws Exception {
        var copy = carry(List.of(FakeSides.message("order")), false, OUT).stored.getFirst();
        var reply = new AmqpMessage(
                "key", Map.of(), copy.headers(), FakeSides.message("invoice").body());

        assertEquals(List.of("invoice"), carry(List.of(reply), true, IN).storedBodies());
    }

    @Test
    void aMessageThatIsMovedInCirclesBecomesADeadLetter() throws Exception {
        var messages = List.of(FakeSides.message("a"));
        var feed = new Route(TOPIC, EXCHANGE, false);
        for (int round = 0; round < 4; round++)
            messages = carry(carry(messages, false, feed).stored, true, new Route(EXCHANGE, TOPIC, false)).stored;

        assertEquals(Set.of("a"), carry(messages, false, feed).refused);
    }

    @Test
    void theAgeOfABacklogIsThatOfItsFirstMessage() {
        var age = new BacklogAge();
        assertEquals(0, age.update(0, 10, 1_000));
        assertEquals(1_000, age.update(5, 15, 2_000));
        assertEquals(3_000, age.update(10, 20, 5_000));
        assertEquals(0, age.update(12, 0, 6_000));
    }

    private static FakeSides carry(List<AmqpMessage> messages, boolean isInbound, Route route)
            throws InterruptedException {
        assertFalse(messages.isEmpty());
        var sides = new FakeSides(1, messages);
        sides.maySkip = route.isCopy();
        run(sides, isInbound, route);
        return sides;
    }

    private static void run(FakeSides sides, boolean isInbound, Route route) throws InterruptedException {
        var flow = sides.newFlow(isInbound, route);
        for (int step = 0; step < MAX_STEPS && !sides.isDone(); step++) {
            try {
                flow.step(1);
            } catch (IOException _) {
                if (sides.fails()) flow = sides.newFlow(isInbound, route);
            }
        }
        assertTrue(sides.isDone(), "the flow has stalled");
    }
}
