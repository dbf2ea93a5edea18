package io.millrace.client.link;

import io.millrace.client.FieldNames;
import io.millrace.model.link.CutTransaction;
import io.millrace.model.link.Difference;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON documents about links, as trees of maps and lists. The command line and the REST API have the same
/// fields, and differ only in how they spell the names. What is unknown is null.
public enum LinkDocuments {
    SNAKE_CASE,
    CAMEL_CASE; /// Links without their mirrors.

    public Map<String, @Nullable Object> list(List<LinkStatus> links) {
        return new Fields()
                .put("links", links.stream().map(link -> summary(link).values).toList())
                .values;
    }

    /// A link with its mirrors and their partitions.
    public Map<String, @Nullable Object> status(LinkStatus link) {
        return summary(link)
                .put("mirrors", link.mirrors().stream().map(this::mirror).toList())
                .values;
    }

    public Map<String, @Nullable Object> plan(LinkAnswer.Plan plan, boolean isDryRun) {
        return new Fields()
                .put("dry_run", isDryRun)
                .text("source_cluster_id", plan.sourceClusterId())
                .put("items", plan.items().stream().map(this::item).toList())
                .values;
    }

    /// A document with the result of a check as a further field.
    public Map<String, @Nullable Object> with(Map<String, @Nullable Object> document, List<Difference> differences) {
        var fields = new Fields();
        fields.values.putAll(document);
        return fields.put(
                        "differences",
                        differences.stream().map(this::difference).toList())
                .values;
    }

    public Map<String, @Nullable Object> check(List<Difference> differences) {
        return with(new Fields().values, differences);
    }

    private Object difference(Difference difference) {
        return new Fields()
                .constant("kind", difference.kind())
                .text("name", difference.name())
                .put("reason", difference.reason())
                .put("remedy", difference.remedy())
                .values;
    }

    /// How many partitions of these mirrors need an operator.
    public static long stoppedPartitions(List<MirrorStatus> mirrors) {
        return mirrors.stream()
                .flatMap(mirror -> mirror.partitions().stream())
                .filter(partition -> partition.state() == PartitionStatus.State.STOPPED)
                .count();
    }

    private Fields summary(LinkStatus link) {
        var spec = link.spec();
        return new Fields()
                .put("name", link.name())
                .constant("state", link.state())
                .put("from", spec.from())
                .text("source_cluster_id", link.sourceClusterId())
                .put("topics", spec.topics().included())
                .put("exclude", spec.topics().excluded())
                .put("prefix", spec.prefix())
                .put("groups", spec.groups().included())
                .put("exclude_groups", spec.groups().excluded())
                .put("schemas", spec.copiesSchemas())
                .put("acls", spec.copiesAcls())
                .number("start_ms", spec.startMs())
                .put("bytes_per_second", spec.bytesPerSecond())
                .put("bridge", spec.isBridge() ? spec.bridge() : null)
                .lag(link.lag())
                .text("progress", link.progress())
                .put(
                        "troubles",
                        link.troubles().stream()
                                .map(trouble -> new Fields().trouble(trouble).values)
                                .toList())
                .put("uncopied_topics", link.uncopiedTopics())
                .put("mirror_count", link.mirrors().size())
                .put("stopped_partitions", stoppedPartitions(link.mirrors()));
    }

    private Object mirror(MirrorStatus mirror) {
        var partitions = new ArrayList<Object>();
        for (var partition : mirror.partitions()) partitions.add(partition(partitions.size(), partition));
        return new Fields()
                .put("topic", mirror.topic())
                .put("source_topic", mirror.sourceTopic())
                .constant("state", mirror.state())
                .text("saved_topic", mirror.savedTopic())
                .lag(mirror.lag())
                .put("partitions", partitions)
                .values;
    }

    private Object partition(int number, PartitionStatus partition) {
        var aborted =
                partition.abortedTransactions().stream().map(this::transaction).toList();
        return new Fields()
                .put("partition", number)
                .constant("state", partition.state())
                .number("copied_end_offset", partition.copiedEnd())
                .number("source_end_offset", partition.sourceEnd())
                .number("last_contact_ms", partition.lastContactMs())
                .lag(partition.lag())
                .trouble(partition.trouble())
                .put("aborted_transactions", aborted)
                .values;
    }

    /// The id is a text, since JavaScript would round it.
    private Object transaction(CutTransaction transaction) {
        return new Fields()
                .put("producer_id", Long.toString(transaction.producerId()))
                .put("first_offset", transaction.firstOffset())
                .values;
    }

    private Object item(PlanItem item) {
        return new Fields()
                .constant("kind", item.kind())
                .text("name", item.name())
                .text("local_name", item.localName())
                .put("copied", item.isCopied())
                .text("note", item.note())
                .values;
    }

    private String spell(String name) {
        return this == SNAKE_CASE ? name : FieldNames.CAMEL_CASE.spell(name);
    }

    private final class Fields {
        final Map<String, @Nullable Object> values = new LinkedHashMap<>();

        Fields put(String name, @Nullable Object value) {
            values.put(spell(name), value);
            return this;
        }

        Fields text(String name, String value) {
            return put(name, value.isEmpty() ? null : value);
        }

        Fields number(String name, long value) {
            return put(name, value < 0 ? null : value);
        }

        Fields constant(String name, Enum<?> value) {
            return put(name, value.name().toLowerCase(Locale.ROOT));
        }

        Fields lag(@Nullable Lag lag) {
            return put("lag_records", lag == null ? null : lag.records()).put("lag_ms", lag == null ? null : lag.ms());
        }

        Fields trouble(@Nullable Trouble trouble) {
            return text("reason", trouble == null ? "" : trouble.reason())
                    .text("remedy", trouble == null ? "" : trouble.remedy());
        }
    }
}
