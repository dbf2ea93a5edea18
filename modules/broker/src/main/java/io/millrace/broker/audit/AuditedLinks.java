package io.millrace.broker.audit;

import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkQueryField;
import io.millrace.metadata.image.UnreadableRecordException;
import io.millrace.metadata.link.LinkCodec;
import io.millrace.model.link.LinkRequest;
import io.millrace.wire.PrivateTag;
import java.util.List;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;

/// What a request changes about links. It names the action too, since all these requests have the same API.
final class AuditedLinks {

    private AuditedLinks() {}

    /// Empty if the request changes nothing.
    static List<String> of(ListPartitionReassignmentsRequestData request) {
        try {
            return PrivateTag.LINK
                    .find(request)
                    .map(LinkCodec::decodeRequest)
                    .map(AuditedLinks::changes)
                    .or(() -> LinkQueryField.query(request).map(AuditedLinks::fences))
                    .orElse(List.of());
        } catch (UnreadableRecordException _) {
            return List.of(); // the handler refuses it
        }
    }

    private static List<String> changes(LinkRequest request) {
        return switch (request) {
            case LinkRequest.Describe _, LinkRequest.Verify _, LinkRequest.Check _ -> List.of();
            case LinkRequest.Create create -> create.isDryRun() ? List.of() : List.of("link create " + create.name());
            case LinkRequest.Alter alter -> List.of("link alter " + alter.name());
            case LinkRequest.Pause pause -> List.of("link pause " + pause.name());
            case LinkRequest.Resume resume -> List.of("link resume " + resume.name(), "repair " + resume.repair());
            case LinkRequest.Delete delete -> List.of("link delete " + delete.name());
            case LinkRequest.Forward forward ->
                List.of("link forward " + forward.name() + (forward.isOn() ? "" : " --off"));
            case LinkRequest.Promote promote -> List.of("link promote " + promote.name());
            case LinkRequest.Failover failover -> List.of("link failover " + failover.name());
            case LinkRequest.Reverse reverse ->
                reverse.isDryRun() ? List.of() : List.of("link reverse " + reverse.name());
            case LinkRequest.Unfence unfence ->
                unfence.isDryRun()
                        ? List.of()
                        : List.of("link unfence "
                                + String.join(" ", unfence.topics().included()));
        };
    }

    private static List<String> fences(LinkQuery query) {
        if (!(query instanceof LinkQuery.SetExports(var exports))) return List.of();
        return exports.entrySet().stream()
                .filter(entry -> entry.getValue().isFenced())
                .map(entry -> "fence on topic id " + entry.getKey())
                .toList();
    }
}
