package io.millrace.client.link;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Costs;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.Uncopied;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Finds the losses of a link's creation, promotion or deletion, for all interfaces. Each is of the kind
/// [Cost.Kind#UNCOPIED], so a mere confirmation is no consent to it. A failover and a skipped gap lose records by
/// their nature, so there it is. What cannot be told is a loss too.
public record LinkCosts(LinkRequests links) {

    /// A shadow of RabbitMQ that cannot be checked may take messages away from the real queues.
    public Costs ofCreation(LinkRequest.Create request) throws IOException, InterruptedException {
        if (!request.spec().isBridge()) return Costs.of();
        var plan = links.plan(new LinkRequest.Create(request.name(), request.spec(), request.config(), true));
        return new Costs(plan.items().stream()
                .flatMap(item -> item.hazard().stream())
                .map(hazard -> new Cost(Cost.Kind.UNCOPIED, "link " + request.name(), hazard, null))
                .toList());
    }

    /// What the promotion of these topics does not copy. Their lag is no loss: the promotion waits for it.
    public Costs ofPromotion(String name, NamePatterns topics) throws IOException, InterruptedException {
        return find(name, topics);
    }

    /// What the link has not copied so far.
    public Costs ofDeletion(String name) throws IOException, InterruptedException {
        return find(name, null);
    }

    /// What the source has got since it last answered is unknown.
    public static Costs ofFailover(LinkStatus link, NamePatterns topics) {
        if (link.mirrors().stream().noneMatch(mirror -> !mirror.state().isDetached() && topics.matches(mirror.topic())))
            return Costs.of();
        var lag = link.lag();
        var text = "an unknown number of records stays missing: those that are not copied yet"
                + (lag == null ? "" : "; the last known lag of the link is " + lag.records());
        return Costs.of(new Cost(Cost.Kind.RECORDS, "link " + link.name(), text, null));
    }

    /// The loss of resuming with this repair.
    public static Costs ofRepair(String name, LinkRequest.Repair repair) {
        if (repair != LinkRequest.Repair.SKIP_GAP) return Costs.of();
        var text = "an unknown number of records will be deleted: those before the gaps of stopped partitions";
        return Costs.of(new Cost(Cost.Kind.RECORDS, "link " + name, text, null));
    }

    /// @param promoted null for the deletion
    private Costs find(String name, @Nullable NamePatterns promoted) throws IOException, InterruptedException {
        try {
            var link = links.describe(name);
            if (link.spec().isBridge()) return costsOf(promoted == null ? ofBridge(link) : List.of());
            boolean isRepeated = promoted != null
                    && !link.mirrors().isEmpty()
                    && link.mirrors().stream()
                            .allMatch(mirror -> mirror.state().isDetached() || !promoted.matches(mirror.topic()));
            if (isRepeated) return Costs.of();
            return costsOf(links.findUncopied(new LinkRequest.FindUncopied(name, promoted)));
        } catch (ClientException e) {
            // the change needs that permission too, and its refusal belongs in the audit log
            if (e.isMissingRight()) return Costs.of();
            if (!(e.failure() instanceof Failure.Refused refused) || refused.code() != Errors.INVALID_REQUEST) throw e;
            return costsOf(List.of(Uncopied.unknown(name, "the node runs an older release")));
        }
    }

    private static List<Uncopied> ofBridge(LinkStatus link) {
        var lag = link.lag();
        if (lag == null) return List.of(Uncopied.unknown(link.name(), "the lag of the bridge is unknown"));
        return lag.records() == 0 ? List.of() : List.of(Uncopied.records("link " + link.name(), lag.records()));
    }

    private static Costs costsOf(List<Uncopied> all) {
        return new Costs(all.stream()
                .map(each -> new Cost(
                        Cost.Kind.UNCOPIED,
                        each.subject(),
                        each.text(),
                        each.count() == Uncopied.UNKNOWN ? null : each.count()))
                .toList());
    }
}
