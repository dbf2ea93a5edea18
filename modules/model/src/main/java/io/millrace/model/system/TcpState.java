package io.millrace.model.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.channels.Channel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What Linux knows about a TCP connection (`TCP_INFO`). Elsewhere, only a socket that is closed here has ended.
///
/// @param hasEnded whether either side has closed or reset the connection
/// @param silence  since the last bytes have arrived, whether they were read or not; zero if that is unknown
record TcpState(boolean hasEnded, Duration silence) {

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final byte TCP_ESTABLISHED = 1;

    /// The position of `tcpi_last_data_recv` in `struct tcp_info`, which begins with the state.
    private static final int LAST_DATA_POSITION = 52;

    /// Linked when this class is first used, so never on a node without an interruption or a queue of new clients.
    private static final @Nullable MethodHandle GETSOCKOPT = linkOrNull();

    /// Any thread.
    static TcpState of(Channel socket) {
        int descriptor = NioInternals.INSTANCE == null ? -1 : NioInternals.INSTANCE.descriptorOf(socket);
        if (GETSOCKOPT == null || descriptor < 0) return unknown(socket);
        try (var arena = Arena.ofConfined()) {
            var info = arena.allocate(LAST_DATA_POSITION + Integer.BYTES, Integer.BYTES);
            var length = arena.allocateFrom(JAVA_INT, (int) info.byteSize());
            int result = (int) GETSOCKOPT.invokeExact(descriptor, IPPROTO_TCP, TCP_INFO, info, length);
            // if another thread has closed the socket meanwhile, the descriptor may be that of another file
            if (result != 0 || !socket.isOpen()) return unknown(socket);
            return new TcpState(
                    info.get(JAVA_BYTE, 0) != TCP_ESTABLISHED,
                    Duration.ofMillis(Integer.toUnsignedLong(info.get(JAVA_INT, LAST_DATA_POSITION))));
        } catch (Throwable e) {
            throw new IllegalStateException("getsockopt failed unexpectedly", e);
        }
    }

    private static TcpState unknown(Channel socket) {
        return new TcpState(!socket.isOpen(), Duration.ZERO);
    }

    @SuppressWarnings("restricted") // the launcher permits it
    private static @Nullable MethodHandle linkOrNull() {
        if (NioInternals.INSTANCE == null) return null;
        try (var arena = Arena.ofConfined()) {
            var linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    ErrorTexts.find(linker, arena, "getsockopt"),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
        } catch (Throwable _) {
            return null; // as on other systems
        }
    }
}
