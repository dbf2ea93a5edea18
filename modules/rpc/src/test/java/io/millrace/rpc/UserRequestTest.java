package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UserRequestTest {

    private static UserRequest request(String... groups) {
        return new UserRequest(
                "User", "a", Set.of(groups), InetAddress.ofLiteral("10.0.0.7"), "L", ByteBuffer.wrap(new byte[] {9}));
    }

    @Test
    void aRequestWithoutGroupsHasTheReleasedFormat() {
        var released = HexFormat.of()
                .parseHex("01" + "0000000455736572" + "0000000161" + "000000040a000007" + "000000014c" + "09");
        assertEquals(ByteBuffer.wrap(released), request().encode());
        assertEquals(request(), UserRequest.decode(ByteBuffer.wrap(released)));
    }

    @Test
    void groupsTravelInAVersionOfTheirOwn() {
        var request = request("Group:sales", "Group:büro");
        assertEquals(2, request.encode().get());
        assertEquals(request, UserRequest.decode(request.encode()));
    }
}
