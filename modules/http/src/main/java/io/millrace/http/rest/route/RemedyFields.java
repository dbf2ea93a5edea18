package io.millrace.http.rest.route;

import io.millrace.client.Remedy;
import io.millrace.json.JsonOutput;
import io.millrace.model.access.MissingRight;
import java.util.Locale;

/// Writes a remedy for programs, beside the field `next`, which has the same advice for people.
public final class RemedyFields {

    private RemedyFields() {}

    /// Adds the fields to the open object; none for advice that no request can carry out.
    public static void write(Remedy remedy, JsonOutput out) {
        switch (remedy) {
            case Remedy.Advice _ -> {}
            case Remedy.Grant(var permission) -> writeAcl(permission, out);
            case Remedy.UndrainNode(int node) ->
                out.field("remedy", "undrain-node").field("node", node);
            case Remedy.FinishUpgrade _ -> out.field("remedy", "finish-upgrade");
            case Remedy.GiveUpRecords(var _, var partition) -> {
                out.field("remedy", "recover-partitions");
                if (partition != null) out.field("topic", partition.topic()).field("partition", partition.partition());
            }
        }
    }

    /// Writes the body of the `POST acls` that grants the permission.
    private static void writeAcl(MissingRight permission, JsonOutput out) {
        out.startObject("missing_permission")
                .field("principal", permission.principal())
                .field("permission", "allow")
                .field("operation", permission.operation().name().toLowerCase(Locale.ROOT))
                .field("resource_type", permission.type().name().toLowerCase(Locale.ROOT))
                .field("resource_name", permission.name())
                .endObject();
    }
}
