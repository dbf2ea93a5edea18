package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.FieldNames;
import io.millrace.client.security.Quotas;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.json.Json;
import java.util.ArrayList;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;

/// `millrace quota list`: lists quotas.
@Command(
        name = "list",
        description = "List the quotas of the cluster, or those of a user, client id, IP address or topic prefix.",
        footer = {
            "",
            "JSON: {\"quotas\":[{\"user\",\"clientId\",\"ip\",\"topicPrefix\",\"defaults\":[],\"name\",\"limit\",\"used\"}]}"
        })
final class QuotaList extends AdminCommand {

    @ArgGroup(exclusive = false, multiplicity = "0..1")
    private QuotaTarget target = new QuotaTarget();

    @Override
    public void validate() throws CommandException {
        target.validate();
    }

    @Override
    public int execute() throws Exception {
        var quotas = Quotas.read(kafka(), target.entity());
        var sizes = ReplicaSizes.ofPrefixes(kafka(), quotas.prefixes());
        boolean hasUse = !quotas.prefixes().isEmpty();
        var table = hasUse ? new Table("FOR", "QUOTA", "LIMIT", "USED") : new Table("FOR", "QUOTA", "LIMIT");
        var documents = new ArrayList<Object>();
        quotas.limits()
                .forEach((entity, limits) -> limits.forEach((name, limit) -> {
                    var used = entity.prefix() == null ? null : sizes.get(entity.prefix());
                    documents.add(entity.toJson(FieldNames.CAMEL_CASE)
                            .put("name", name)
                            .put("limit", limit)
                            .put("used", used)
                            .values());
                    if (!hasUse) table.addRow(entity.toString(), name, Quotas.format(limit));
                    else if (entity.prefix() == null) table.addRow(entity.toString(), name, Quotas.format(limit), "");
                    else
                        table.addRow(
                                entity.toString(),
                                name,
                                ByteSizeFormat.format(limit.longValue()),
                                used == null ? "-" : ByteSizeFormat.format(used));
                }));
        if (json) print(Json.object("quotas", documents));
        else if (documents.isEmpty()) note("there are no quotas");
        else print(table);
        return ExitCode.OK;
    }
}
