package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.BalanceQuery;
import io.millrace.client.Retries;
import io.millrace.client.cluster.ControllerRequests;
import io.millrace.client.cluster.ReplicaMove;
import io.millrace.client.config.ChangeSettings;
import io.millrace.json.Json;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster balance`: shows which replicas the cluster would move and why, and switches that on and off.
@Command(
        name = "balance",
        description = "Show which replicas the cluster would move, and why.",
        footer = {
            "",
            "The cluster makes these moves by itself, a few at a time, unless balancing is off.",
            "FROM, TO: the nodes with a replica, the preferred leader first. COPY: the bytes copied to other nodes.",
            "JSON: {\"on\",\"bytes\",\"seconds\",\"moving\",",
            "  \"moves\":[{\"topic\",\"partition\",\"from\":[],\"to\":[],\"bytes\",\"reason\",\"why\"}]}"
        })
final class ClusterBalance extends AdminCommand {

    private static final String SETTING = "cluster.balance";

    @ArgGroup
    private Action action = new Action();

    /// What to do besides showing the plan; at most one of these.
    static final class Action {

        @Option(names = "--now", description = "Start all these moves at once, also while balancing is off.")
        private boolean now;

        @Option(names = "--on", description = "Let the cluster balance itself.")
        private boolean on;

        @Option(names = "--off", description = "Start no more moves. Those in progress are completed.")
        private boolean off;
    }

    @Override
    public int execute() throws Exception {
        var kafka = kafka();
        if (action.on || action.off)
            new ChangeSettings(ConfigResource.Type.BROKER, "", Map.of(SETTING, Boolean.toString(action.on))).run(kafka);
        var plan = BalanceQuery.plan(kafka, new PlanRequest.Balance());
        if (action.now && !plan.moves().isEmpty()) start(plan);
        int moving = Retries.untilAnswered(kafka, () -> ReplicaMove.all(kafka)).size();
        // the node that responded may not know the new setting yet
        boolean isOn = (action.off || action.on) ? action.on : plan.isOn();
        if (json) print(toJson(plan, isOn, moving));
        else print(plan, isOn, moving);
        return ExitCode.OK;
    }

    /// A partition may move more than once in a plan: only the last replicas count.
    private void start(BalancePlan plan) throws Exception {
        var targets = new HashMap<TopicPartition, List<Integer>>();
        for (var move : plan.moves())
            targets.put(new TopicPartition(move.topic(), move.partition().index()), move.to());
        ControllerRequests.reassign(kafka(), targets, true);
    }

    private void print(BalancePlan plan, boolean isOn, int moving) {
        var moves = new PlannedMoves(plan);
        out().println("balancing  " + (isOn ? "on" : "off"));
        out().println("moving     " + CountFormat.format(moving, "partition"));
        out().println("planned    " + (plan.moves().isEmpty() ? "nothing: the cluster is balanced" : moves.summary()));
        if (plan.moves().isEmpty()) return;
        out().println("");
        print(moves.toTable());
        moves.hiddenMoves().ifPresent(this::note);
        if (action.now) note("started; to wait until all copies are complete: millrace cluster wait");
        else if (!isOn) noteWithCommand("to make these moves once: millrace cluster balance --now");
    }

    private static Object toJson(BalancePlan plan, boolean isOn, int moving) {
        return Json.object(
                "on", isOn,
                "bytes", plan.copiedBytes(),
                "seconds", plan.copySeconds(),
                "moving", moving,
                "moves", new PlannedMoves(plan).toJson());
    }
}
