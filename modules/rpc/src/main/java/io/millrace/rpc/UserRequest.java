package io.millrace.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/// The body of [PeerApi#USER_REQUEST]: a Kafka request that another node has received over HTTP, and who sent it.
///
/// @param principalType `User`
/// @param principalName the user that has logged in there
/// @param address       of the client
/// @param listener      the listener whose addresses the response has to name
/// @param frame         the request, without its size field
public record UserRequest(
        String principalType, String principalName, InetAddress address, String listener, ByteBuffer frame) {

    private static final byte VERSION = 1;

    public ByteBuffer encode() {
        var texts = new byte[][] {
            principalType.getBytes(UTF_8), principalName.getBytes(UTF_8), address.getAddress(), listener.getBytes(UTF_8)
        };
        int size = 1 + frame.remaining();
        for (var text : texts) size += Integer.BYTES + text.length;
        var out = ByteBuffer.allocate(size).put(VERSION);
        for (var text : texts) out.putInt(text.length).put(text);
        return out.put(frame.duplicate()).flip();
    }

    /// The frame is a copy.
    ///
    /// @throws IllegalArgumentException when the bytes are not such a message, or one of a newer release
    public static UserRequest decode(ByteBuffer body) {
        try {
            byte version = body.get();
            if (version != VERSION) throw new IllegalArgumentException("version " + version + " is not supported");
            var type = new String(readBytes(body), UTF_8);
            var name = new String(readBytes(body), UTF_8);
            var address = InetAddress.getByAddress(readBytes(body));
            var listener = new String(readBytes(body), UTF_8);
            var frame = ByteBuffer.allocate(body.remaining()).put(body).flip();
            return new UserRequest(type, name, address, listener, frame);
        } catch (BufferUnderflowException | UnknownHostException e) {
            throw new IllegalArgumentException("malformed request of a user", e);
        }
    }

    private static byte[] readBytes(ByteBuffer body) {
        int length = body.getInt();
        if (length < 0 || length > body.remaining()) throw new BufferUnderflowException();
        var bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }
}
