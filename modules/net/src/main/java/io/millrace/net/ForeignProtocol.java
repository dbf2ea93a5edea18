package io.millrace.net;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A client that connects to a listener with the wrong protocol. It is recognised by its first bytes, so that
/// the log and the client's own error message can say what to change.
///
/// @param details for the log
/// @param answer  what the client gets before the connection is closed; empty for nothing
record ForeignProtocol(String details, String answer) {

    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR_VERSION = 3;

    /// Every TLS client reports that this is no TLS: Java as "Unsupported or unrecognized SSL message", OpenSSL as
    /// "wrong version number". If the connection was only closed, Kafka's Java client would try again until its
    /// timeout.
    private static final String NOT_TLS = "This port does not use TLS.\n";

    private static final String NOT_HTTP = "This port is for Kafka clients. For HTTP see the setting http.listen.\n";

    /// Why a client is wrong that starts with these bytes on a listener without TLS; null if it may be right.
    ///
    /// @param firstBytes the first four bytes; of a Kafka client these are the size of its first request
    static @Nullable ForeignProtocol withoutTls(int firstBytes) {
        if (firstBytes >>> 24 == TLS_HANDSHAKE && (firstBytes >>> 16 & 0xff) == TLS_MAJOR_VERSION)
            return new ForeignProtocol(
                    "the client uses TLS, and this listener does not; set security.protocol=PLAINTEXT in the client, "
                            + "or connect it to a listener with SSL",
                    NOT_TLS);
        return isHttp(firstBytes >>> 24)
                ? http("the client speaks HTTP, and this listener is for Kafka clients")
                : null;
    }

    /// Why a client is wrong that starts with this byte on a listener with TLS; null if it may be TLS.
    static @Nullable ForeignProtocol withTls(int firstByte) {
        if (firstByte == 0)
            return new ForeignProtocol(
                    "the client does not use TLS, and this listener does; set security.protocol=SSL in the client, or "
                            + "SASL_SSL if clients log in there",
                    ""); // a Kafka client would take it for a response
        return isHttp(firstByte)
                ? http("the client speaks HTTP, and this listener is for Kafka clients with TLS")
                : null;
    }

    private static ForeignProtocol http(String details) {
        var headers = "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: ";
        return new ForeignProtocol(details, headers + NOT_HTTP.length() + "\r\n\r\n" + NOT_HTTP);
    }

    /// Whether it is the first letter of an HTTP method. As the size of a first request it would exceed 1 GiB.
    private static boolean isHttp(int firstByte) {
        return firstByte >= 'A' && firstByte <= 'Z';
    }

    ByteBuffer answerBytes() {
        return ByteBuffer.wrap(answer.getBytes(US_ASCII));
    }
}
