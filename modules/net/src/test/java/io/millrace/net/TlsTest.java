package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsTest {

    private static final int LARGE = 3 << 20;

    @TempDir
    private static Path dir;

    private static TestCertificate certificate;

    @BeforeAll
    static void createCertificate() throws Exception {
        certificate = TestCertificate.create();
    }

    private static TestServer server(NetLimits limits, BiFunction<Connection, Frame, Promise<OutboundFrame>> onFrame) {
        return new TestServer(1, limits, TestClock.REAL, onFrame, certificate::serverEngine);
    }

    private static TestServer echoServer() {
        return server(TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
    }

    private static TestServer.Peer connect(TestServer server, String protocol) throws IOException {
        var address = server.listener.address();
        return certificate.client(new Socket(address.getAddress(), address.getPort()), protocol);
    }

    private static byte[] randomBytes(int length) {
        var bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void requestsOfAnySizeAreAnswered(String protocol) throws Exception {
        try (var server = echoServer();
                var client = connect(server, protocol)) {
            for (int bytes : new int[] {0, 1, 16_379, 16_380, 16_381, 100_000, LARGE, 5}) {
                var frame = randomBytes(bytes);
                client.send(frame);
                assertArrayEquals(frame, client.receive());
            }
            assertEquals(protocol, ((SSLSocket) client.socket).getSession().getProtocol());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void theNameInTheCertificateOfAClientIsKnown(String protocol) throws Exception {
        var names = new ConcurrentLinkedQueue<String>();
        BiFunction<Connection, Frame, Promise<OutboundFrame>> onFrame = (connection, frame) -> {
            names.add(connection.certificateName());
            return TestServer.echo(frame);
        };
        for (boolean hasCertificate : new boolean[] {true, false}) {
            TlsEngineFactory engines = address -> {
                var engine = certificate.serverEngine(address);
                engine.setWantClientAuth(hasCertificate);
                return engine;
            };
            try (var server = new TestServer(1, TestLimits.wide(), TestClock.REAL, onFrame, engines);
                    var client = connect(server, protocol)) {
                client.send(1);
                assertEquals(1, client.receiveNumber());
            }
        }
        assertEquals(List.of("CN=localhost", ""), List.copyOf(names));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aSessionIsNotResumedAfterTheCertificateOfItsClientHasExpired(String protocol) throws Exception {
        var clock = new TestClock();
        var own = TestCertificate.create();
        TlsEngineFactory engines = address -> {
            var engine = own.serverEngine(address);
            engine.setNeedClientAuth(true);
            return engine;
        };
        try (var server = new TestServer(1, TestLimits.wide(), clock, (_, frame) -> TestServer.echo(frame), engines)) {
            var address = server.listener.address();
            Executable exchange = () -> {
                try (var client = own.client(new Socket(address.getAddress(), address.getPort()), protocol)) {
                    client.send(1);
                    assertEquals(1, client.receiveNumber());
                }
            };
            assertDoesNotThrow(exchange);
            assertDoesNotThrow(exchange);
            clock.advanceMs(System.currentTimeMillis() + Duration.ofDays(2).toMillis());
            assertThrows(IOException.class, exchange);
        }
    }

    /// A server selects the protocol of the application in the task that signs its first answer.
    @Test
    @EnabledOnOs(OS.LINUX)
    void noHandshakeIsBegunForAClientThatHasLeftWhileItWaited() throws Exception {
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        var clock = new TestClock();
        var accepted = new Semaphore(0);
        var begun = new Semaphore(0);
        var mayFinish = new CompletableFuture<String>();
        TlsEngineFactory engines = address -> {
            var engine = certificate.serverEngine(address);
            engine.setHandshakeApplicationProtocolSelector((_, _) -> {
                begun.release();
                return mayFinish.join();
            });
            accepted.release();
            return engine;
        };
        var blockers = new ArrayList<Socket>();
        try (var server = new TestServer(1, TestLimits.wide(), clock, (_, frame) -> TestServer.echo(frame), engines);
                var connected = connect(server, "TLSv1.3")) {
            exchange(connected);
            for (int i = 0; i < threads; i++) blockers.add(sendHello(server));
            assertTrue(begun.tryAcquire(threads, 1, TimeUnit.MINUTES));
            for (int i = 0; i < 5; i++) sendHello(server).close();
            assertTrue(accepted.tryAcquire(1 + threads + 5, 1, TimeUnit.MINUTES));
            // the loop reads the waiting messages meanwhile
            for (int i = 0; i < 20; i++) exchange(connected);

            clock.advanceMs(500);
            mayFinish.complete("");
            try (var later = connect(server, "TLSv1.3")) {
                exchange(later);
            }
            assertEquals(0, begun.availablePermits());
        } finally {
            mayFinish.complete("");
            for (var socket : blockers) socket.close();
        }
    }

    private static void exchange(TestServer.Peer client) throws IOException {
        client.send(1);
        assertEquals(1, client.receiveNumber());
    }

    private static Socket sendHello(TestServer server) throws Exception {
        var engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        var parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"any"});
        engine.setSSLParameters(parameters);
        var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        var address = server.listener.address();
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.getOutputStream().write(hello.array(), 0, hello.position());
        return socket;
    }

    @Test
    void pipelinedRequestsAreAnsweredAlthoughTheSocketIsSilent() throws Exception {
        int count = 2_000;
        try (var server = server(new TestLimits().inFlight(1).build(), (_, frame) -> TestServer.echo(frame));
                var client = connect(server, "TLSv1.3")) {
            var all = ByteBuffer.allocate(count * 8);
            for (int i = 0; i < count; i++) all.putInt(4).putInt(i);
            client.out.write(all.array());
            for (int i = 0; i < count; i++) assertEquals(i, client.receiveNumber());
        }
    }

    /// A socket that sends in pieces, and lets the server process each of them.
    private static final class CuttingSocket extends Socket {

        private final TestServer server;
        private final Random random;
        private int nextCut = 1;

        CuttingSocket(TestServer server, Random random) throws IOException {
            this.server = server;
            this.random = random;
            connect(server.listener.address());
            setTcpNoDelay(true);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            var out = super.getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    out.write(value);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    int cut = nextCut++ % length;
                    int secondCut = cut + random.nextInt(length - cut);
                    writePiece(bytes, offset, cut);
                    writePiece(bytes, offset + cut, secondCut - cut);
                    out.write(bytes, offset + secondCut, length - secondCut);
                }

                private void writePiece(byte[] bytes, int offset, int length) throws IOException {
                    out.write(bytes, offset, length);
                    try {
                        server.runIterations();
                    } catch (InterruptedException e) {
                        throw new IOException(e);
                    }
                }
            };
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void recordsMayBeCutAtEveryPosition(String protocol) throws Exception {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        try (var server = echoServer();
                var socket = new CuttingSocket(server, new Random(seed));
                var client = certificate.client(socket, protocol)) {
            for (int i = 0; i < 60; i++) { // the records have fewer than 60 bytes
                client.send(i);
                assertEquals(i, client.receiveNumber());
            }
        }
    }

    /// A region of a file, as `broker` sends it.
    private static final class Region implements OutboundFrame.FileRegion {

        private final FileChannel file;
        private final AtomicInteger released;
        private int position;

        Region(FileChannel file, AtomicInteger released) {
            this.file = file;
            this.released = released;
        }

        @Override
        public int remainingBytes() {
            return LARGE - position;
        }

        @Override
        public int transferTo(WritableByteChannel socket) {
            throw new AssertionError("a connection with TLS cannot use sendfile");
        }

        @Override
        public int copyTo(ByteBuffer target) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void skip(int bytes) {
            position += bytes;
        }

        @Override
        public void release() {
            released.incrementAndGet();
        }
    }

    @Test
    void fileRegionsWaitForAClientThatReadsLate() throws Exception {
        var released = new AtomicInteger();
        var content = randomBytes(LARGE);
        var path = Files.write(dir.resolve("log"), content);
        var size = ByteBuffer.allocate(4).putInt(LARGE).flip();
        try (var file = FileChannel.open(path);
                var server = server(TestLimits.wide(), (_, frame) -> {
                    frame.release();
                    return Promise.completed(OutboundFrame.of(
                            List.of(new OutboundFrame.Bytes(size.duplicate()), new Region(file, released))));
                });
                var client = connect(server, "TLSv1.3")) {
            for (int i = 0; i < 4; i++) client.send(i);
            TestServer.await("the server to send", () -> released.get() > 0 || server.received() >= 32);
            server.runIterations();
            for (int i = 0; i < 4; i++) assertArrayEquals(content, client.receive());
            TestServer.await("the release", () -> released.get() == 4);
        }
    }

    @Test
    void aClientWithoutTlsIsClosedAtOnce() throws Exception {
        try (var server = echoServer();
                var client = server.connect()) {
            client.send(1);
            assertTrue(client.isEnded());
            assertEquals(1, server.closedFor(CloseReason.TLS));
        }
    }

    @Test
    void aClientWithTlsIsClosedAtOnceByAListenerWithoutIt() throws Exception {
        try (var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
                var raw = new Socket(
                        server.listener.address().getAddress(),
                        server.listener.address().getPort());
                var client = certificate.client(raw, "TLSv1.3")) {
            assertThrows(IOException.class, () -> client.send(1));
            TestServer.await("the count", () -> server.closedFor(CloseReason.FRAME_SIZE) == 1);
        }
    }

    @Test
    void aHandshakeThatIsNotCompletedIsClosed() throws Exception {
        var limits = new TestLimits()
                .deadlines(Duration.ofMinutes(1), Duration.ofMillis(100))
                .build();
        try (var server = server(limits, (_, frame) -> TestServer.echo(frame));
                var client = server.connect()) {
            client.out.write(0x16);
            assertTrue(client.isEnded());
            assertEquals(1, server.closedFor(CloseReason.TLS));
        }
    }

    @Test
    void renegotiationIsRefused() throws Exception {
        try (var server = echoServer();
                var client = connect(server, "TLSv1.2")) {
            client.send(1);
            assertEquals(1, client.receiveNumber());
            ((SSLSocket) client.socket).startHandshake();
            assertTrue(client.isEnded());
            TestServer.await("the count", () -> server.closedFor(CloseReason.TLS) == 1);
        }
    }
}
