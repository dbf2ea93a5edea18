package io.millrace.faults.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;

/// The processes of a year: three nodes and their object store. The first node is never restarted.
final class YearCluster {

    private final String secret = UUID.randomUUID().toString();
    private final List<SoakNode> nodes = new ArrayList<>();
    private final MinioServer store;
    private final Path home;
    private final Path out;

    /// @param firstPort the first of 40 ports
    YearCluster(Path home, Path out, int firstPort, ShortDays days) throws IOException {
        this.home = home;
        this.out = out;
        store = new MinioServer(out, firstPort, secret);
        for (int i = 1; i <= 3; i++)
            nodes.add(new SoakNode(out, "node" + i, firstPort + 10 * i, days.settings() + store.settings()));
    }

    /// Starts the nodes, and creates the user of the clients that stay.
    void start() throws Exception {
        store.createBucket();
        first().start(home, List.of());
        for (var node : nodes.subList(1, nodes.size())) node.start(home, first().invitation());
        awaitHealthy();
        var password = Files.writeString(out.resolve("password"), secret).toString();
        first().run(home, "user create soak --prefix soak. --password-file", password);
    }

    /// @param index of the node, from 0
    /// @param signal ends its process
    void restart(int index, String signal) throws Exception {
        nodes.get(index).stop(signal);
        nodes.get(index).start(home, List.of());
        awaitHealthy();
    }

    private void awaitHealthy() throws Exception {
        run("cluster wait --timeout 3m");
    }

    void run(String command) throws Exception {
        first().run(home, command);
    }

    /// All users have the same password.
    SoakClients clients(String user) throws IOException {
        return new SoakClients(nodes, user, secret);
    }

    String password() {
        return secret;
    }

    /// A client with all permissions.
    Admin administrator() {
        return Admin.create(Map.of("bootstrap.servers", first().adminAddress()));
    }

    SoakNode first() {
        return nodes.getFirst();
    }

    List<SoakNode> nodes() {
        return nodes;
    }

    Path bucket() {
        return store.bucket();
    }
}
