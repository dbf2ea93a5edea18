package io.millrace.cli.cluster;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads a node's data directory: its id, the cluster's join token, and the addresses of the cluster's nodes.
///
/// @param nodeId    the node id
/// @param token     the join token; treat it as a password
/// @param addresses HOST:PORT for connections between nodes, by node id
public record NodeDataDir(int nodeId, String token, SortedMap<Integer, String> addresses) {

    private static final String IDENTITY_FILE = "meta.properties";
    private static final String NODE_ID_KEY = "node.id=";
    private static final String TOKEN_FILE = "cluster.key";
    private static final String NEXT = "next ";
    private static final String ADDRESSES_FILE = "cluster.nodes";
    private static final String OPTIONS_FILE = "invite.options";

    static NodeDataDir read(Path directory) throws CommandException {
        var token = readToken(directory)
                .orElseThrow(() -> CommandException.notFound(
                        directory.toAbsolutePath().normalize() + " is not the data directory of a node",
                        "name the data directory of a node: --data DIR   (or start one: millrace start)"));
        try {
            int node = Files.readAllLines(directory.resolve(IDENTITY_FILE)).stream()
                    .filter(line -> line.startsWith(NODE_ID_KEY))
                    .mapToInt(line -> Integer.parseInt(
                            line.substring(NODE_ID_KEY.length()).strip()))
                    .findFirst()
                    .orElseThrow(() -> new IOException(directory.resolve(IDENTITY_FILE) + " has no node.id"));
            return new NodeDataDir(node, token, readAddresses(directory.resolve(ADDRESSES_FILE)));
        } catch (IOException | IllegalArgumentException e) {
            throw ErrorExplanation.ofFile(e, directory);
        }
    }

    /// The options of `millrace start`, besides addresses, with which clients can use another node in the same way
    /// as this one. Empty if the node was last started by a release that does not write them.
    static Optional<String> newNodeOptions(Path directory) throws CommandException {
        var file = directory.resolve(OPTIONS_FILE);
        if (!Files.exists(file)) return Optional.empty();
        try {
            return Optional.of(Files.readString(file).strip());
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
    }

    /// The token alone, which exists even if the first start of the node did not complete.
    public static Optional<String> readToken(Path directory) throws CommandException {
        return readTokens(directory).stream().findFirst();
    }

    /// The token in use, and the next token while it is being replaced. Empty if the directory has none.
    public static List<String> readTokens(Path directory) throws CommandException {
        var file = directory.resolve(TOKEN_FILE);
        if (!Files.exists(file)) return List.of();
        try {
            var lines = UserText.decode(Files.readAllBytes(file)).lines().toList();
            var next = lines.stream().filter(line -> line.startsWith(NEXT)).map(line -> line.substring(NEXT.length()));
            return Stream.concat(lines.stream().limit(1), next).toList();
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
    }

    private static SortedMap<Integer, String> readAddresses(Path file) throws IOException {
        var addresses = new TreeMap<Integer, String>();
        if (!Files.exists(file)) return addresses;
        for (var line : Files.readAllLines(file)) {
            int space = line.indexOf(' ');
            if (space > 0) addresses.put(Integer.parseInt(line.substring(0, space)), line.substring(space + 1));
        }
        return addresses;
    }
}
