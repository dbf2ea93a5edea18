package io.millrace.cli.cluster;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.json.Json;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.Move;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Formats the moves of a plan as a table, as one line, and as JSON; and what prevents further ones.
///
/// @param plan what the controller would move
record PlannedMoves(BalancePlan plan) {

    private static final int MAX_SHOWN = 30;

    /// For example `12 moves, 3.2 GiB to copy, at least 51s`.
    String summary() {
        var moves = CountFormat.format(plan.moves().size(), "move");
        if (plan.copiedBytes() == 0) return moves + ", nothing to copy";
        var duration = DurationFormat.formatShort(plan.copySeconds() * 1_000);
        return "%s, %s to copy, at least %s".formatted(moves, ByteSizeFormat.format(plan.copiedBytes()), duration);
    }

    /// The first moves; see [#hiddenMoves()].
    Table toTable() {
        var table = new Table("PARTITION", "FROM", "TO", "COPY", "WHY");
        plan.moves().stream()
                .limit(MAX_SHOWN)
                .forEach(move -> table.addRow(
                        move.topic() + "-" + move.partition().index(),
                        TopicQueries.formatIds(move.from()),
                        TopicQueries.formatIds(move.to()),
                        ByteSizeFormat.format(move.copiedBytes()),
                        move.explanation()));
        return table;
    }

    /// Says how many moves the table lacks; empty if it has all.
    Optional<String> hiddenMoves() {
        int hidden = plan.moves().size() - MAX_SHOWN;
        return hidden > 0
                ? Optional.of("%s more; --json shows all".formatted(CountFormat.format(hidden, "move")))
                : Optional.empty();
    }

    /// Why replicas stay where they are: one line for each reason, with the first partition that has it.
    List<String> obstacles() {
        var byReason = new LinkedHashMap<String, List<String>>();
        for (var obstacle : plan.obstacles())
            byReason.computeIfAbsent(obstacle.substring(obstacle.indexOf(' ') + 1), _ -> new ArrayList<>())
                    .add(obstacle);
        var atLeast = plan.obstacles().size() < BalancePlan.MAX_OBSTACLES ? "" : "at least ";
        return byReason.values().stream()
                .map(same -> same.size() == 1
                        ? same.getFirst()
                        : "%s; the same for %s%s"
                                .formatted(
                                        same.getFirst(),
                                        atLeast,
                                        CountFormat.format(same.size() - 1, "other partition")))
                .toList();
    }

    List<Object> toJson() {
        return plan.moves().stream().map(PlannedMoves::toJson).toList();
    }

    private static Object toJson(Move move) {
        return Json.object(
                "topic", move.topic(),
                "partition", move.partition().index(),
                "from", move.from(),
                "to", move.to(),
                "bytes", move.copiedBytes(),
                "reason", move.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                "why", move.explanation());
    }
}
