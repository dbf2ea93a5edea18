package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClientException;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.Quotas;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace quota set QUOTA=LIMIT...`: sets quotas, all or none of them.
@Command(
        name = "set",
        description = "Set quotas, all or none of them. Quotas that are not named stay as they are.",
        footer = {
            "",
            "For users and client ids, on each node:",
            "  producer_byte_rate        bytes that they may produce in a second",
            "  consumer_byte_rate        bytes that they may read in a second",
            "  request_percentage        time of their requests, in percent of one thread",
            "  controller_mutation_rate  partitions that they may create or delete in a second",
            "For IP addresses: connection_creation_rate, new connections in a second.",
            "For topics with a common prefix: disk_bytes, bytes on disk in the whole cluster. Replicas do not count.",
            "",
            "Examples:",
            "  millrace quota set producer_byte_rate=1MB --user billing",
            "  millrace quota set disk_bytes=50GB --prefix acme.",
            "JSON: {\"target\",\"set\":{},\"warnings\":[]}"
        })
final class QuotaSet extends AdminCommand {

    @Parameters(paramLabel = "QUOTA=LIMIT", arity = "1..*", description = "Names of quotas, and their limits.")
    private List<String> arguments = new ArrayList<>();

    @ArgGroup(exclusive = false, multiplicity = "0..1")
    private QuotaTarget target = new QuotaTarget();

    private Map<String, Double> limits = Map.of();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        limits = QuotaLimits.parse(arguments);
        target.validate();
        target.requireName();
    }

    @Override
    public int execute() throws Exception {
        try {
            if (!dryRun.run(this, Plan.of(new Quotas.Change(target.entity(), limits)))) return ExitCode.OK;
        } catch (ClientException e) {
            throw e.is(Errors.INVALID_REQUEST) ? QuotaLimits.explain(e, limits.keySet()) : e;
        }
        var warnings = target.unknownNames(kafka(), limits.keySet());
        if (json) print(Json.object("target", target.toString(), "set", limits, "warnings", warnings));
        else limits.forEach((name, limit) -> out().println(target + ": " + name + " = " + Quotas.format(limit)));
        warnings.forEach(warning -> noteWithCommand("warning: " + warning));
        return ExitCode.OK;
    }
}
