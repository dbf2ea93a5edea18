package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionRatesTest {

    private static final long SECOND_NS = 1_000_000_000;
    private static final InetAddress ONE = InetAddress.ofLiteral("10.0.0.1");
    private static final InetAddress OTHER = InetAddress.ofLiteral("10.0.0.2");

    private static int accepted(ConnectionRates rates, InetAddress address, long nowNs) {
        int count = 0;
        while (count < 1000 && rates.tryAccept(address, nowNs)) count++;
        return count;
    }

    @Test
    void eachAddressHasItsOwnLimit() {
        var rates = new ConnectionRates(Integer.MAX_VALUE);
        assertEquals(1000, accepted(rates, ONE, 0), "there is no limit");
        rates.setLimits(new ConnectionRates.Limits(Map.of(ONE, 2.0), 5));
        assertEquals(21, accepted(rates, ONE, 0), "unused ones of ten seconds, and the one above");
        assertEquals(51, accepted(rates, OTHER, 0));
        assertFalse(rates.tryAccept(ONE, SECOND_NS / 4));
        assertTrue(rates.tryAccept(ONE, SECOND_NS));
        assertEquals(21, accepted(rates, ONE, 100 * SECOND_NS));
    }

    @Test
    void theTotalDelaysTheNextConnections() {
        var rates = new ConnectionRates(1);
        for (int i = 0; i < 10; i++) assertEquals(0, rates.onAccepted(0));
        assertEquals(SECOND_NS, rates.onAccepted(0));
        assertEquals(SECOND_NS, rates.onAccepted(SECOND_NS));
        rates.setTotal(1000);
        assertEquals(SECOND_NS / 1000, rates.onAccepted(2 * SECOND_NS), "a higher limit applies at once");
    }

    /// Time stands still here: nobody could connect after a pause.
    @Test
    void refusedConnectionsTakeNothingFromOthers() throws IOException {
        var rates = new ConnectionRates(1);
        rates.setLimits(new ConnectionRates.Limits(Map.of(InetAddress.getLoopbackAddress(), 0.1), 0));
        var limits = new TestLimits().connections(3, 3).build();
        try (var server = new TestServer(1, limits, new TestClock(), (_, frame) -> TestServer.echo(frame));
                var listener =
                        server.loops.listenForClients(TestServer.ANY, "clients", new TestServer.Echo(), null, rates);
                var socket = new Socket()) {
            var peers = new ArrayList<TestServer.Peer>();
            for (int i = 0; i < 20; i++) peers.add(new TestServer.Peer(listener.address(), 0));
            TestServer.await("refusals", () -> server.closedFor(CloseReason.ABOVE_RATE) == 18);
            socket.bind(new InetSocketAddress("127.0.0.2", 0));
            socket.connect(listener.address());
            var other = new TestServer.Peer(socket);
            other.send(7);
            assertEquals(7, other.receiveNumber());
            for (var peer : peers) peer.close();
        }
    }

    @Test
    void aConnectionAboveTheRateIsClosed() throws IOException {
        var rates = new ConnectionRates(Integer.MAX_VALUE);
        rates.setLimits(new ConnectionRates.Limits(Map.of(), 0.1));
        try (var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
                var listener =
                        server.loops.listenForClients(TestServer.ANY, "clients", new TestServer.Echo(), null, rates);
                var first = new TestServer.Peer(listener.address(), 0);
                var second = new TestServer.Peer(listener.address(), 0);
                var third = new TestServer.Peer(listener.address(), 0);
                var node = server.connect()) {
            for (var peer : new TestServer.Peer[] {first, second, node}) {
                peer.send(7);
                assertEquals(7, peer.receiveNumber());
            }
            assertTrue(third.isEnded());
            assertEquals(1, server.closedFor(CloseReason.ABOVE_RATE));
        }
    }
}
