package io.millrace.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpPrincipal;
import io.millrace.http.server.HttpConnection.Addresses;
import io.millrace.http.server.ResponseBody.Framing;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A request and its response. Belongs to the thread of its connection.
final class Exchange extends HttpExchange implements ClientWatch {

    /// What a handler leaves of a body is read up to here, so that the connection can be used again.
    private static final long MAX_SKIPPED_BYTES = 64 << 10;

    private static final int OUTPUT_BUFFER_BYTES = 8 << 10;

    private final HttpListener listener;
    private final Addresses addresses;
    private final OutputStream out;
    private final TimedInput socketIn;
    private final RequestHead head;
    private final RequestBody requestBody;
    private final Headers responseHeaders = new Headers();
    private final Map<String, Object> attributes = new HashMap<>();
    private @Nullable ResponseBody responseBody;
    private int status = -1;
    private boolean keepsConnection;
    private boolean isClosed;

    Exchange(HttpListener listener, Addresses addresses, SocketStreams streams, ConnectionInput in, RequestHead head) {
        this.listener = listener;
        this.addresses = addresses;
        this.out = streams.out();
        this.socketIn = streams.timed();
        this.head = head;
        this.requestBody = new RequestBody(in, head.bodyLength(), this::sendContinue);
        this.keepsConnection = head.keepsConnection();
        if (streams.isEncrypted()) attributes.put(HttpListener.ENCRYPTED, true);
        if (!streams.certificateName().isEmpty())
            attributes.put(HttpListener.CERTIFICATE_NAME, streams.certificateName());
    }

    private void sendContinue() throws IOException {
        if (head.expectsContinue() && responseBody == null)
            out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
    }

    /// As in the JDK's server.
    ///
    /// @param length of the body in bytes; 0 if it is unknown, -1 without a body
    @Override
    public void sendResponseHeaders(int responseStatus, long length) throws IOException {
        if (responseBody != null) throw new IOException("the headers were sent already");
        status = responseStatus;
        boolean hasBody =
                responseStatus != 204 && responseStatus != 304 && !head.method().equals("HEAD");
        var framing = Framing.CONTENT_LENGTH;
        if (hasBody && length == 0) {
            framing = head.protocol().equals("HTTP/1.1") ? Framing.CHUNKED : Framing.CONNECTION_CLOSE;
            if (framing == Framing.CHUNKED) responseHeaders.set("Transfer-Encoding", "chunked");
        } else if (hasBody || length > 0) {
            responseHeaders.set("Content-Length", Long.toString(Math.max(0, length)));
        }
        if (!hasBody) framing = Framing.NO_BODY;
        keepsConnection = keepsConnection
                && !requestBody.hasFailed()
                && listener.mayBeIdle()
                && framing != Framing.CONNECTION_CLOSE
                && !RequestHead.hasToken(responseHeaders, "Connection", "close");
        if (!keepsConnection) responseHeaders.set("Connection", "close");
        var responseHead = ResponseHead.format(responseStatus, responseHeaders).getBytes(ISO_8859_1);
        boolean isLengthKnown = framing == Framing.CONTENT_LENGTH || framing == Framing.NO_BODY;
        long size = isLengthKnown ? responseHead.length + Math.max(0, length) : OUTPUT_BUFFER_BYTES;
        var buffered = new BufferedOutputStream(out, (int) Math.min(OUTPUT_BUFFER_BYTES, size));
        buffered.write(responseHead);
        responseBody = new ResponseBody(buffered, framing, Math.max(0, length));
    }

    /// Sends what is left of the response. Without a response, the connection is closed.
    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        try {
            if (responseBody != null) responseBody.close();
            else keepsConnection = false;
            if (keepsConnection && !requestBody.isAtEnd())
                keepsConnection = !head.expectsContinue() && requestBody.skipRest(MAX_SKIPPED_BYTES);
        } catch (IOException e) {
            keepsConnection = false;
            HttpConnection.LOG.debug("the response to {} could not be sent", addresses.remote(), e);
        }
    }

    @Override
    public CompletableFuture<?> start() {
        return socketIn.readAhead();
    }

    /// Whether the next request can follow, after [#close].
    boolean keepsConnection() {
        return keepsConnection;
    }

    /// Whether the client may still be sending the body.
    boolean hasUnreadBody() {
        return !requestBody.isAtEnd();
    }

    @Override
    public Headers getRequestHeaders() {
        return head.headers();
    }

    @Override
    public Headers getResponseHeaders() {
        return responseHeaders;
    }

    @Override
    public URI getRequestURI() {
        return head.target();
    }

    @Override
    public String getRequestMethod() {
        return head.method();
    }

    @Override
    public String getProtocol() {
        return head.protocol();
    }

    @Override
    public InputStream getRequestBody() {
        return requestBody;
    }

    @Override
    public OutputStream getResponseBody() {
        if (responseBody == null) throw new IllegalStateException("the headers have to be sent first");
        return responseBody;
    }

    @Override
    public int getResponseCode() {
        return status;
    }

    @Override
    public InetSocketAddress getRemoteAddress() {
        return addresses.remote();
    }

    @Override
    public InetSocketAddress getLocalAddress() {
        return addresses.local();
    }

    @Override
    public @Nullable Object getAttribute(String name) {
        return attributes.get(name);
    }

    @Override
    public void setAttribute(String name, Object value) {
        attributes.put(name, value);
    }

    @Override
    public @Nullable HttpPrincipal getPrincipal() {
        return null; // only an authenticator of the JDK's server sets one
    }

    @Override
    public HttpContext getHttpContext() {
        throw new UnsupportedOperationException("a listener has handlers, and no contexts");
    }

    @Override
    public void setStreams(InputStream in, OutputStream replacement) {
        throw new UnsupportedOperationException("a listener has no filters");
    }
}
