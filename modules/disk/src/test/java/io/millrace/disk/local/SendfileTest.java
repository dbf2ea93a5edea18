package io.millrace.disk.local;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transfers from a real file to a real socket: with the direct system call, where the system has it.
class SendfileTest {

    private final byte[] content = new byte[1 << 20];
    private final FileChannel file;
    private final SocketChannel sender;
    private final SocketChannel receiver;

    SendfileTest(@TempDir Path dir) throws IOException {
        SystemCalls.link();
        new Random(1).nextBytes(content);
        file = FileChannel.open(Files.write(dir.resolve("file"), content));
        try (var server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            sender = SocketChannel.open(server.getLocalAddress());
            receiver = server.accept();
        }
        sender.configureBlocking(false);
        receiver.socket().setSoTimeout(20_000);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
        sender.close();
        receiver.close();
    }

    private void assertReceived(int from, int bytes) throws IOException {
        assertArrayEquals(
                Arrays.copyOfRange(content, from, from + bytes),
                receiver.socket().getInputStream().readNBytes(bytes));
    }

    @Test
    void aRangeIsSentWithoutMovingThePositionOfTheFile() throws IOException {
        assertEquals(1000, Sendfile.transfer(file, 77, 1000, sender));
        assertReceived(77, 1000);
        assertEquals(0, file.position());
    }

    @Test
    void aRangeEndsWithTheFile() throws IOException {
        assertEquals(10, Sendfile.transfer(file, content.length - 10, 1000, sender));
        assertEquals(0, Sendfile.transfer(file, content.length, 1000, sender));
    }

    @Test
    void aFullSocketTakesNothing() throws IOException {
        var counts = new ArrayList<Integer>();
        do {
            counts.add((int) Sendfile.transfer(file, 0, content.length, sender));
        } while (counts.getLast() > 0);
        assertEquals(0, counts.getLast());
        for (int count : counts) assertReceived(0, count);
    }

    @Test
    void aChannelWithoutADescriptorGetsTheSameBytes() throws IOException {
        var out = new ByteArrayOutputStream();
        assertEquals(1000, Sendfile.transfer(file, 77, 1000, Channels.newChannel(out)));
        assertArrayEquals(Arrays.copyOfRange(content, 77, 1077), out.toByteArray());
    }

    @Test
    void failuresAreTheUsualExceptions() throws IOException {
        sender.shutdownOutput();
        assertThrows(IOException.class, () -> Sendfile.transfer(file, 0, 1, sender));
        sender.close();
        assertThrows(ClosedChannelException.class, () -> Sendfile.transfer(file, 0, 1, sender));
        file.close();
        assertThrows(ClosedChannelException.class, () -> Sendfile.transfer(file, 0, 1, receiver));
    }
}
