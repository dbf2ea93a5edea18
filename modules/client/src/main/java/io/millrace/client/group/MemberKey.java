package io.millrace.client.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/// Names a member of a consumer group whose client uses HTTP.
///
/// @param user the only one that may use it
public record MemberKey(String user, String group, String memberId) {

    /// The bytes with which another node asks for the member.
    public ByteBuffer encode() {
        var user = user().getBytes(UTF_8);
        var group = group().getBytes(UTF_8);
        var member = memberId().getBytes(UTF_8);
        return ByteBuffer.allocate(2 * Integer.BYTES + user.length + group.length + member.length)
                .putInt(user.length)
                .put(user)
                .putInt(group.length)
                .put(group)
                .put(member)
                .flip();
    }

    /// @throws IllegalArgumentException when the bytes are not such a key
    public static MemberKey decode(ByteBuffer bytes) {
        try {
            var user = text(bytes, bytes.getInt());
            var group = text(bytes, bytes.getInt());
            return new MemberKey(user, group, text(bytes, bytes.remaining()));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("malformed key of a member", e);
        }
    }

    private static String text(ByteBuffer bytes, int length) {
        if (length < 0 || length > bytes.remaining()) throw new BufferUnderflowException();
        var text = new byte[length];
        bytes.get(text);
        return new String(text, UTF_8);
    }
}
