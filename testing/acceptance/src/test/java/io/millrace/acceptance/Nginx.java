package io.millrace.acceptance;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// An nginx with its default settings. Unless it is given a `server` block, it serves nodes below `/kafka/`.
record Nginx(ChildProcess process, int port) implements AutoCloseable {

    private static final String CONFIG = """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
              access_log off;
              client_body_temp_path tmp; proxy_temp_path tmp;
              fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
              SERVER
            }
            """;

    static Nginx start(BrokerProcess broker, Path directory) throws IOException {
        int port = Ports.free();
        return start(belowPath(port, broker.httpUri("/").toString()), port, directory);
    }

    /// Sends each request to the next of these ports.
    static Nginx balance(List<Integer> nodes, Path directory) throws IOException {
        int port = Ports.free();
        var servers = nodes.stream().map("server 127.0.0.1:%d;"::formatted).collect(Collectors.joining());
        return start("upstream nodes {" + servers + "}" + belowPath(port, "http://nodes/"), port, directory);
    }

    private static String belowPath(int port, String target) {
        return """
                server {
                  listen 127.0.0.1:%d;
                  location / { return 404; }
                  location /kafka/ { proxy_pass %s; }
                }
                """.formatted(port, target);
    }

    /// @param server any `server` block that listens on `port`
    static Nginx start(String server, int port, Path directory) throws IOException {
        Files.writeString(directory.resolve("nginx.conf"), CONFIG.replace("SERVER", server));
        var process = ChildProcess.start(
                "nginx",
                directory,
                List.of(
                        Programs.find("/usr/sbin/nginx", "nginx-light"),
                        "-e",
                        "stderr",
                        "-p",
                        directory.toString(),
                        "-c",
                        "nginx.conf"));
        // it writes this file when it listens
        process.awaitLines("its start", _ -> Files.exists(directory.resolve("nginx.pid")));
        return new Nginx(process, port);
    }

    /// @param path of the node, without the first slash
    URI uri(String path) {
        return URI.create("http://localhost:%d/kafka/%s".formatted(port, path));
    }

    @Override
    public void close() {
        process.close();
    }
}
