package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.model.Promise;
import io.millrace.rpc.RpcResult.FailureKind;
import io.millrace.rpc.RpcResult.Response;
import io.millrace.rpc.TestNode.ManualClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// One node sends requests to another.
class RpcChannelTest {

    @Test
    void aRequestGetsAResponseAndBothSidesKnowEachOther() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            var askers = new ConcurrentLinkedQueue<Integer>();
            two.server.registerHandler(PeerApi.HEARTBEAT, (asker, body) -> {
                askers.add(asker.nodeId());
                return Promise.completed(TestNode.copy(body));
            });
            var channel = one.channelTo(two);
            var reply = TestNode.get(
                    channel.sendFromAnyThread(PeerApi.HEARTBEAT, TestNode.bytes("still there?"), TestNode.LONG));
            if (!(reply instanceof Response(var by, var body))) throw new AssertionError(reply);
            assertEquals("still there?", TestNode.text(body));
            assertEquals(two.self, by);
            assertEquals(List.of(1), List.copyOf(askers));
            assertEquals(List.of(1), List.copyOf(two.authenticated));

            assertEquals("", TestNode.responseText(TestNode.send(channel, "")));
            assertEquals(1, two.authenticated.size(), "over the same connection");
        }
    }

    @Test
    void aRequestToANodeThatIsOutOfReachDoesNotWaitForItsTimeout() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            two.server.registerHandler(PeerApi.HEARTBEAT, (_, _) -> new Promise<>());
            var checks = new AtomicInteger();
            var channel = one.channelTo(two).givingUpWhen(() -> checks.incrementAndGet() > 1);
            var result =
                    TestNode.get(channel.sendFromAnyThread(PeerApi.HEARTBEAT, TestNode.bytes(""), Duration.ofDays(1)));
            assertEquals(
                    RpcResult.FailureKind.CONNECTION_LOST,
                    assertInstanceOf(RpcResult.Failed.class, result).kind());
            assertEquals(2, checks.get());
        }
    }

    @Test
    void tenThousandRequestsAreAnsweredInOrder() throws Exception {
        int count = 10_000;
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            var channel = one.channelTo(two);
            var answers = Collections.synchronizedList(new ArrayList<Integer>());
            one.loop().execute(() -> {
                for (int i = 0; i < count; i++) {
                    channel.send(
                                    PeerApi.CONTROLLER_COMMAND,
                                    ByteBuffer.allocate(4).putInt(i).flip(),
                                    TestNode.LONG)
                            .thenAccept(reply -> answers.add(
                                    reply instanceof Response answered
                                            ? answered.body().getInt()
                                            : -1));
                }
            });
            TestNode.await("all answers", () -> answers.size() == count);
            for (int i = 0; i < count; i++) assertEquals(i, answers.get(i));
        }
    }

    @Test
    void theMemoryOfLargeBodiesIsReleasedOnBothSides() throws Exception {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            var channel = one.channelTo(two);
            var asked = new ArrayList<byte[]>();
            var replies = new ArrayList<CompletableFuture<RpcResult>>();
            for (int i = 0; i < 30; i++) {
                var body = new byte[random.nextInt(1 << (10 + random.nextInt(14)))];
                random.nextBytes(body);
                asked.add(body);
                replies.add(
                        channel.sendFromAnyThread(PeerApi.CONTROLLER_COMMAND, ByteBuffer.wrap(body), TestNode.LONG));
            }
            for (int i = 0; i < asked.size(); i++) {
                var expected = new Response(two.self, ByteBuffer.wrap(asked.get(i)));
                assertEquals(expected, TestNode.get(replies.get(i)));
            }
            TestNode.await("all memory is free", () -> one.heldBytes() == 0 && two.heldBytes() == 0);
        }
    }

    @Test
    void allPendingRequestsFailWhenTheServerIsKilled() throws Exception {
        try (var one = new TestNode(1)) {
            var two = new TestNode(2);
            var taken = new AtomicInteger();
            two.server.registerHandler(PeerApi.RAFT, (_, body) -> {
                int number = body.getInt();
                taken.incrementAndGet();
                return number < 100
                        ? Promise.completed(
                                ByteBuffer.allocate(4).putInt(number).flip())
                        : new Promise<>();
            });
            var channel = one.channelTo(two);
            var replies = new ArrayList<CompletableFuture<RpcResult>>();
            for (int i = 0; i < 200; i++) {
                replies.add(channel.sendFromAnyThread(
                        PeerApi.RAFT, ByteBuffer.allocate(4).putInt(i).flip(), TestNode.LONG));
            }
            TestNode.await("all questions", () -> taken.get() == 200);
            TestNode.get(replies.get(99));
            two.stop();

            for (int i = 0; i < 200; i++) {
                if (i < 100) assertTrue(TestNode.get(replies.get(i)) instanceof Response);
                else TestNode.failure(FailureKind.CONNECTION_LOST, replies.get(i));
            }
            // The port can stay open for a moment: a process that another test is starting has a copy of the socket.
            TestNode.await(
                    "a refused connection",
                    () -> assertInstanceOf(
                                            RpcResult.Failed.class,
                                            TestNode.send(channel, "and now?").join())
                                    .kind()
                            == FailureKind.CONNECTION_REFUSED);
        }
    }

    @Test
    void aClosedPortIsReportedAsConnectionRefused() throws Exception {
        try (var one = new TestNode(1);
                var portHolder = new Socket()) {
            portHolder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var address = new HostPort("127.0.0.1", portHolder.getLocalPort());
            var channel = one.channelTo(address);
            var many = new ArrayList<CompletableFuture<RpcResult>>();
            for (int i = 0; i < 10; i++) many.add(TestNode.send(channel, "anybody?"));
            for (var each : many)
                assertTrue(
                        TestNode.failure(FailureKind.CONNECTION_REFUSED, each).contains(address.toString()));
        }
    }

    @Test
    void aChannelReconnectsWhenItsNodeIsBack() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            var where = new ArrayList<Optional<HostPort>>(List.of(Optional.empty()));
            var channel = one.channelFactory.open(2, () -> where.getFirst(), "test", one.loop());
            TestNode.failure(FailureKind.ADDRESS_UNKNOWN, TestNode.send(channel, "where?"));
            where.set(0, Optional.of(two.address()));
            assertEquals("there", TestNode.responseText(TestNode.send(channel, "there")));
            two.stop();
            try (var again = new TestNode(2)) {
                where.set(0, Optional.of(again.address()));
                TestNode.await("the new node", () -> {
                    try {
                        return TestNode.get(TestNode.send(channel, "there")) instanceof Response;
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                });
            }
        }
    }

    /// Otherwise one process could vote for two.
    @Test
    void aNodeGetsNoRequestsForTheNodeThatHadItsAddressBefore() throws Exception {
        try (var one = new TestNode(1);
                var successor = new TestNode(4)) {
            var channel = one.channelFactory.open(2, () -> Optional.of(successor.address()), "test", one.loop());
            var reason = TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(channel, "for node 2"));
            assertTrue(reason.contains("node 4 has the address of node 2 now"), reason);
            assertTrue(successor.authenticated.isEmpty());
        }
    }

    /// Such a node has been started without its address. The expected one may be healthy.
    @Test
    void aNodeIsNotRemovedBecauseOfALoopbackAddress() {
        var one = new PeerIdentity(1, "c", new HostPort("10.0.0.1", 9093));
        var two = new PeerIdentity(2, "c", new HostPort("127.0.0.1", 9093));
        var four = new PeerIdentity(4, "c", new HostPort("127.0.0.1", 9095));
        for (var client : List.of(one, two)) {
            var reason = Handshake.otherNode(3, client, two);
            assertTrue(reason.contains("--listen") && !reason.contains("remove"), reason);
        }
        assertTrue(Handshake.otherNode(3, four, two).contains("remove"), "all nodes are on one machine");
        assertTrue(Handshake.otherNode(3, two, one).contains("remove"), "node 1 has the address of a lost one");
    }

    @Test
    void anOverdueResponseFailsAllRequestsBehindIt() throws Exception {
        var clock = new ManualClock();
        try (var one = new TestNode(1, clock);
                var two = new TestNode(2)) {
            Queue<Promise<ByteBuffer>> open = new ConcurrentLinkedQueue<>();
            two.server.registerHandler(PeerApi.FETCH_METADATA, (_, _) -> {
                var promise = new Promise<ByteBuffer>();
                open.add(promise);
                return promise;
            });
            var channel = one.channelTo(two);
            var first =
                    channel.sendFromAnyThread(PeerApi.FETCH_METADATA, TestNode.bytes("news?"), Duration.ofSeconds(2));
            var behind = TestNode.send(channel, "me too");
            TestNode.await("the question", () -> open.size() == 1);
            clock.advance(Duration.ofMillis(1_999));
            one.runIterations();
            assertTrue(!first.isDone() && !behind.isDone());
            clock.advance(Duration.ofMillis(1));
            TestNode.failure(FailureKind.TIMED_OUT, first);
            TestNode.failure(FailureKind.CONNECTION_LOST, behind);
            assertEquals("again", TestNode.responseText(TestNode.send(channel, "again")));
            assertEquals(2, two.authenticated.size(), "over a new connection");
        }
    }

    @Test
    void aResponseThatArrivedDuringAPauseIsInTime() throws Exception {
        var clock = new ManualClock();
        try (var one = new TestNode(1, clock);
                var two = new TestNode(2)) {
            var channel = one.channelTo(two);
            assertEquals("hi", TestNode.responseText(TestNode.send(channel, "hi")));
            var asked = new CountDownLatch(1);
            two.server.registerHandler(PeerApi.HEARTBEAT, (_, body) -> {
                asked.countDown();
                return Promise.completed(TestNode.copy(body));
            });
            var reply = channel.sendFromAnyThread(PeerApi.HEARTBEAT, TestNode.bytes("here"), Duration.ofSeconds(1));
            Runnable stall = () -> {
                await(asked);
                try {
                    two.runIterations();
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
                clock.advance(Duration.ofSeconds(2));
            };
            // Once the request is sent, and after this iteration has polled its sockets.
            one.loop().execute(() -> one.loop().schedule(0, () -> one.loop().atIterationEnd(stall)));
            assertEquals("here", TestNode.responseText(reply));
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(20, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aClosedChannelFailsPendingAndLaterRequests() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            two.server.registerHandler(PeerApi.FETCH_METADATA, (_, _) -> new Promise<>());
            var channel = one.channelTo(two);
            var open = channel.sendFromAnyThread(PeerApi.FETCH_METADATA, TestNode.bytes("news?"), TestNode.LONG);
            TestNode.await("the connection", () -> !two.authenticated.isEmpty());
            channel.close();
            channel.close();
            TestNode.failure(FailureKind.CONNECTION_LOST, open);
            TestNode.failure(FailureKind.CONNECTION_LOST, TestNode.send(channel, "hello?"));

            var unused = one.channelTo(two);
            unused.close();
            TestNode.failure(FailureKind.CONNECTION_LOST, TestNode.send(unused, "hello?"));
            one.stop();
            TestNode.failure(FailureKind.CONNECTION_LOST, TestNode.send(unused, "hello?"));
            channel.close();
        }
    }

    @Test
    void aCallbackThatThrowsDoesNotAffectOtherRequests() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            two.server.registerHandler(PeerApi.FETCH_METADATA, (_, _) -> new Promise<>());
            var channel = one.channelTo(two);
            one.loop()
                    .execute(() -> channel.send(PeerApi.FETCH_METADATA, TestNode.bytes("news?"), TestNode.LONG)
                            .thenAccept(_ -> {
                                throw new IllegalStateException("planned by the test");
                            }));
            var other = TestNode.send(channel, "hello?");
            TestNode.await("the connection", () -> !two.authenticated.isEmpty());
            two.stop();
            TestNode.failure(FailureKind.CONNECTION_LOST, other);
        }
    }

    @Test
    void oneWayMessagesArriveInOrderAndNeedNoResponse() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            var heard = Collections.synchronizedList(new ArrayList<String>());
            two.server.registerHandler(PeerApi.FETCH_METADATA, (_, _) -> new Promise<>());
            two.server.registerHandler(PeerApi.DURABLE_OFFSETS, (_, body) -> {
                heard.add(TestNode.text(body));
                return Promise.completed(ByteBuffer.allocate(0));
            });
            var channel = one.channelTo(two);
            one.loop().execute(() -> channel.sendOneWay(PeerApi.DURABLE_OFFSETS, TestNode.bytes("nobody hears this")));
            var asked = channel.sendFromAnyThread(PeerApi.FETCH_METADATA, TestNode.bytes("news?"), TestNode.LONG);
            var expected = new ArrayList<String>();
            for (int i = 0; i < 1_000; i++) {
                var word = Integer.toString(i);
                expected.add(word);
                one.loop().execute(() -> channel.sendOneWay(PeerApi.DURABLE_OFFSETS, TestNode.bytes(word)));
            }
            TestNode.await("all of it, while the question is open", () -> heard.size() == expected.size());
            assertEquals(expected, heard);
            assertTrue(!asked.isDone());
            channel.close();
        }
    }

    @Test
    void hostNamesAreResolved() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            int port = two.address().port();
            assertEquals(
                    "hi", TestNode.responseText(TestNode.send(one.channelTo(new HostPort("localhost", port)), "hi")));
            assertEquals(
                    "hi", TestNode.responseText(TestNode.send(one.channelTo(new HostPort("localhost", port)), "hi")));
            var nowhere = one.channelTo(new HostPort("no-such-node.invalid", port));
            TestNode.failure(FailureKind.UNREACHABLE, TestNode.send(nowhere, "hi"));
        }
    }

    @Test
    void aNodeThatGetsAnIdReconnectsWithIt() throws Exception {
        try (var one = new TestNode(-1, "", TestNode.KEY);
                var two = new TestNode(2)) {
            var channel = one.channelTo(two);
            assertEquals("may I?", TestNode.responseText(TestNode.send(channel, "may I?")));
            one.self = new PeerIdentity(3, "one", one.address());
            assertEquals("thanks", TestNode.responseText(TestNode.send(channel, "thanks")));
            assertEquals("bye", TestNode.responseText(TestNode.send(channel, "bye")));
            assertEquals(List.of(-1, 3), List.copyOf(two.authenticated));
        }
    }

    /// Nodes restart, channels close, responses never come: still each request has exactly one result.
    @Test
    void eachRequestHasExactlyOneResult() throws Exception {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        try (var one = new TestNode(1)) {
            var asked = new AtomicInteger();
            var replies = new AtomicInteger();
            var twice = new AtomicInteger();
            var answered = new AtomicInteger();
            for (int restart = 0; restart < 12; restart++) {
                var two = new TestNode(2);
                two.server.registerHandler(PeerApi.FETCH_METADATA, (_, _) -> new Promise<>());
                var lines = List.of(one.channelTo(two), one.channelTo(two), one.channelTo(two));
                for (int i = 0; i < 300; i++) {
                    var channel = lines.get(random.nextInt(lines.size()));
                    var api = random.nextInt(100) == 0 ? PeerApi.FETCH_METADATA : PeerApi.CONTROLLER_COMMAND;
                    var limit = Duration.ofMillis(api == PeerApi.FETCH_METADATA ? random.nextInt(20) : 60_000);
                    var body = ByteBuffer.allocate(random.nextInt(20_000));
                    asked.incrementAndGet();
                    one.loop().execute(() -> {
                        boolean[] told = {false};
                        channel.send(api, body, limit).thenAccept(reply -> {
                            if (told[0]) twice.incrementAndGet();
                            told[0] = true;
                            if (reply instanceof Response) answered.incrementAndGet();
                            replies.incrementAndGet();
                        });
                    });
                    if (random.nextInt(400) == 0) channel.close();
                }
                int enough = asked.get() - random.nextInt(250);
                TestNode.await("some replies", () -> replies.get() >= enough);
                two.stop();
            }
            TestNode.await("all replies", () -> replies.get() == asked.get());
            assertEquals(0, twice.get());
            assertTrue(answered.get() > 0);
            TestNode.await("all memory is free", () -> one.heldBytes() == 0);
        }
    }

    @Test
    void aCloseListenerIsNotifiedWhenTheCallerIsGone() throws Exception {
        try (var two = new TestNode(2)) {
            var gone = new AtomicInteger();
            two.server.registerHandler(PeerApi.HEARTBEAT, (asker, _) -> {
                asker.addCloseListener(gone::incrementAndGet);
                return Promise.completed(ByteBuffer.allocate(0));
            });
            try (var one = new TestNode(1)) {
                var channel = one.channelTo(two);
                var reply = channel.sendFromAnyThread(PeerApi.HEARTBEAT, TestNode.bytes(""), TestNode.LONG);
                assertEquals("", TestNode.responseText(reply));
                assertEquals(0, gone.get());
            }
            TestNode.await("the news", () -> gone.get() == 1);
        }
    }

    @Test
    void aRequestWithoutAHandlerClosesTheConnection() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            var channel = one.channelTo(two);
            TestNode.failure(
                    FailureKind.CONNECTION_LOST,
                    channel.sendFromAnyThread(PeerApi.START_VOTER, TestNode.bytes("?"), TestNode.LONG));
            two.server.registerHandler(PeerApi.START_VOTER, (_, body) -> Promise.completed(TestNode.copy(body)));
            assertEquals(
                    "?",
                    TestNode.responseText(
                            channel.sendFromAnyThread(PeerApi.START_VOTER, TestNode.bytes("?"), TestNode.LONG)));
        }
    }
}
