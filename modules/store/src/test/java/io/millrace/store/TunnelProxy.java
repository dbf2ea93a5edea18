package io.millrace.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// An HTTP proxy on the loopback address that demands a login, and connects every tunnel with one local port.
final class TunnelProxy implements AutoCloseable {

    static final String LOGIN = "user:password";

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final int targetPort;

    TunnelProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        start(() -> {
            while (true) {
                var client = listener.accept();
                start(() -> serve(client));
            }
        });
    }

    /// A task fails when its socket is closed, which is how connections and the proxy end.
    private void start(Callable<Long> task) {
        var _ = threads.submit(task);
    }

    private long serve(Socket client) throws IOException {
        try (client;
                var target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            var head = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            boolean isAllowed = head.contains(
                    "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(LOGIN.getBytes(UTF_8)));
            var response = isAllowed
                    ? "200 OK"
                    : "407 Log in\r\nProxy-Authenticate: Basic realm=\"test\"\r\nContent-Length: 0\r\nConnection: close";
            client.getOutputStream().write(("HTTP/1.1 " + response + "\r\n\r\n").getBytes(UTF_8));
            if (!isAllowed) return 0;
            start(() -> client.getInputStream().transferTo(target.getOutputStream()));
            return target.getInputStream().transferTo(client.getOutputStream());
        }
    }

    String url(String login) {
        return "http://" + login + "@127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        listener.close();
    }
}
