package io.millrace.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The body of [PeerApi#USER_REQUEST]: a Kafka request that another node has received over HTTP, and who sent it.
///
/// @param principalType `User`
/// @param principalName the user that has logged in there
/// @param groups        the principals of the groups of that login
/// @param address       of the client
/// @param listener      the listener whose addresses the response has to name
/// @param frame         the request, without its size field
public record UserRequest(
        String principalType,
        String principalName,
        Set<String> groups,
        InetAddress address,
        String listener,
        ByteBuffer frame) {

    private static final byte VERSION = 1;

    /// Has the number of groups first, and the groups before the frame. Older releases refuse this version, so
    /// they cannot overlook a denial for a group.
    private static final byte VERSION_WITH_GROUPS = 2;

    public ByteBuffer encode() {
        var texts = new ArrayList<>(List.of(
                principalType.getBytes(UTF_8),
                principalName.getBytes(UTF_8),
                address.getAddress(),
                listener.getBytes(UTF_8)));
        for (var group : groups) texts.add(group.getBytes(UTF_8));
        int size = 1 + Integer.BYTES + frame.remaining();
        for (var text : texts) size += Integer.BYTES + text.length;
        var out = ByteBuffer.allocate(size);
        if (groups.isEmpty()) out.put(VERSION);
        else out.put(VERSION_WITH_GROUPS).putInt(groups.size());
        for (var text : texts) out.putInt(text.length).put(text);
        return out.put(frame.duplicate()).flip();
    }

    /// The frame is a copy.
    ///
    /// @throws IllegalArgumentException when the bytes are not such a message, or one of a newer release
    public static UserRequest decode(ByteBuffer body) {
        try {
            byte version = body.get();
            if (version != VERSION && version != VERSION_WITH_GROUPS)
                throw new IllegalArgumentException("version " + version + " is not supported");
            int groupCount = version == VERSION ? 0 : body.getInt();
            var type = new String(readBytes(body), UTF_8);
            var name = new String(readBytes(body), UTF_8);
            var address = InetAddress.getByAddress(readBytes(body));
            var listener = new String(readBytes(body), UTF_8);
            var groups = new LinkedHashSet<String>();
            for (int i = 0; i < groupCount; i++) groups.add(new String(readBytes(body), UTF_8));
            var frame = ByteBuffer.allocate(body.remaining()).put(body).flip();
            return new UserRequest(type, name, groups, address, listener, frame);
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
