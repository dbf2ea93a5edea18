package io.millrace.model.balance;

import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// What the controller would move to balance the cluster.
///
/// @param isOn           whether the controller makes these moves by itself
/// @param bytesPerSecond how much each node copies per second at most; 0 for no limit
/// @param moves          in the order in which they are made
/// @param obstacles      why replicas stay on a node that is to be emptied, as clauses without semicolons:
///                       "orders-0 has 3 copies, and only 2 other nodes take replicas"
public record BalancePlan(boolean isOn, long bytesPerSecond, List<Move> moves, List<String> obstacles) {

    /// Further obstacles are left out.
    public static final int MAX_OBSTACLES = 20;

    /// How the obstacle of a partition without a leader ends. These obstacles come last.
    public static final String NO_LEADER = "has no leader that it could be copied from";

    private static final String OBSTACLE_SEPARATOR = ";";

    public BalancePlan {
        moves = List.copyOf(moves);
        obstacles = List.copyOf(obstacles);
    }

    public BalancePlan(boolean isOn, long bytesPerSecond, List<Move> moves) {
        this(isOn, bytesPerSecond, moves, List.of());
    }

    /// How many bytes are copied between nodes.
    public long copiedBytes() {
        return moves.stream().mapToLong(Move::copiedBytes).sum();
    }

    /// How long the copying takes at least: the time of the node that gets most. 0 without a limit.
    public long copySeconds() {
        if (bytesPerSecond <= 0) return 0;
        var bytesByNode = new HashMap<Integer, Long>();
        for (var move : moves) for (int node : move.added()) bytesByNode.merge(node, move.sizeBytes(), Long::sum);
        long most =
                bytesByNode.values().stream().mapToLong(bytes -> bytes).max().orElse(0);
        return Math.ceilDiv(most, bytesPerSecond);
    }

    /// The plan as text, for other nodes and the command line: a line with the other fields, and one for each
    /// move. Later releases may add columns at the end of a line.
    public byte[] encode() {
        var allObstacles = String.join(OBSTACLE_SEPARATOR, obstacles);
        var text = new StringBuilder(
                String.join("\t", Boolean.toString(isOn), Long.toString(bytesPerSecond), allObstacles));
        for (var move : moves)
            text.append('\n')
                    .append(String.join(
                            "\t",
                            move.topic(),
                            move.partition().topicId().toString(),
                            Integer.toString(move.partition().index()),
                            format(move.from()),
                            format(move.to()),
                            move.reason().name(),
                            move.explanation(),
                            Long.toString(move.sizeBytes())));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static String format(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /// Decodes what [#encode] returns.
    ///
    /// @throws IllegalArgumentException when the text is not a plan
    public static BalancePlan decode(ByteBuffer bytes) {
        var lines = StandardCharsets.UTF_8.decode(bytes).toString().split("\n", -1);
        var first = lines[0].split("\t", -1);
        if (first.length < 2) throw new IllegalArgumentException("not a balance plan: " + lines[0]);
        var moves = Arrays.stream(lines).skip(1).map(BalancePlan::parseMove).toList();
        boolean hasObstacles = first.length > 2 && !first[2].isEmpty();
        List<String> obstacles = hasObstacles ? List.of(first[2].split(OBSTACLE_SEPARATOR, -1)) : List.of();
        return new BalancePlan(Boolean.parseBoolean(first[0]), Long.parseLong(first[1]), moves, obstacles);
    }

    private static Move parseMove(String line) {
        var columns = line.split("\t", -1);
        if (columns.length < 8) throw new IllegalArgumentException("not a move: " + line);
        return new Move(
                new PartitionId(Uuid.fromString(columns[1]), Integer.parseInt(columns[2])),
                columns[0],
                parseIds(columns[3]),
                parseIds(columns[4]),
                parseReason(columns[5]),
                columns[6],
                Long.parseLong(columns[7]));
    }

    private static List<Integer> parseIds(String text) {
        return Arrays.stream(text.split(",", -1)).map(Integer::valueOf).toList();
    }

    /// A reason that only a later release knows is read as [MoveReason#UNEVEN_REPLICAS]; the explanation says
    /// more.
    private static MoveReason parseReason(String name) {
        return Arrays.stream(MoveReason.values())
                .filter(reason -> reason.name().equals(name))
                .findFirst()
                .orElse(MoveReason.UNEVEN_REPLICAS);
    }
}
