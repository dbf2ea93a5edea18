package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.quota.QuotaLimits;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.Acls;
import io.millrace.client.security.Quotas;
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The list `quotas`. An entry has the options and limits of `quota set`.
final class QuotaSection implements Section {

    private static final List<String> TARGETS =
            List.of("user", "default-user", "client-id", "default-client-id", "ip", "default-ip", "prefix");

    private record Wanted(Entry entry, Quotas.Entity entity, Map<String, Double> limits) {}

    private final boolean isListed;
    private final Map<Quotas.Entity, Wanted> wanted = new LinkedHashMap<>();

    QuotaSection(AppliedFiles files) throws CommandException {
        isListed = files.has("quotas");
        for (var entry : files.entries("quotas")) {
            entry.allow(
                    Stream.concat(TARGETS.stream(), QuotaLimits.NAMES.stream()).toList());
            var entity = entity(entry);
            if (wanted.put(entity, new Wanted(entry, entity, limits(entry))) != null)
                throw entry.invalid(entity + " is listed twice");
        }
    }

    private static Quotas.Entity entity(Entry entry) throws CommandException {
        var names = new HashMap<String, @Nullable String>();
        for (var type : Quotas.TYPES) {
            boolean isDefault = Boolean.TRUE.equals(entry.flag("default-" + type));
            if (isDefault && entry.has(type))
                throw entry.invalid("%s cannot be combined with default-%1$s".formatted(type));
            if (isDefault || entry.has(field(type))) names.put(type, storedName(type, entry.text(field(type))));
        }
        if (names.isEmpty()) throw entry.invalid("a quota needs one of " + String.join(", ", TARGETS));
        return new Quotas.Entity(names);
    }

    /// An address has several spellings. The cluster refuses an invalid address.
    private static @Nullable String storedName(String type, @Nullable String name) {
        return name != null && type.equals("ip") ? Acls.address(name).orElse(name) : name;
    }

    private static Map<String, Double> limits(Entry entry) throws CommandException {
        var limits = new TreeMap<String, Double>();
        for (var name : QuotaLimits.NAMES) {
            var text = entry.text(name);
            try {
                if (text != null) limits.put(name, QuotaLimits.parse(name, text));
            } catch (CommandException e) {
                throw entry.invalid(name, ErrorExplanation.messageOf(e));
            }
        }
        if (limits.isEmpty()) throw entry.invalid("a quota needs one of " + String.join(", ", QuotaLimits.NAMES));
        return limits;
    }

    private static String field(String type) {
        return type.equals(Quotas.TOPIC_PREFIX) ? "prefix" : type;
    }

    @Override
    public void plan(Changes changes) throws Exception {
        if (wanted.isEmpty()) return;
        var all = Quotas.read(changes.kafka(), Quotas.Entity.ANY).limits();
        for (var quota : wanted.values()) {
            var present = all.get(quota.entity());
            changes.claims()
                    .declare(
                            quota.entry(),
                            OwnedObject.quota(quota.entity().names()),
                            present != null,
                            quota.limits().keySet());
            var changed = new TreeMap<>(quota.limits());
            if (present != null) present.forEach(changed::remove);
            if (!changed.isEmpty())
                changes.add(quota.entry(), () -> Plan.of(new Quotas.Change(quota.entity(), changed)));
        }
    }

    @Override
    public void prune(Changes changes) throws Exception {
        if (!isListed) return;
        for (var present :
                Quotas.read(changes.kafka(), Quotas.Entity.ANY).limits().entrySet()) {
            var quota = OwnedObject.quota(present.getKey().names());
            if (!changes.claims().mayPrune("quotas", quota)) continue;
            var kept = wanted.get(present.getKey());
            var removed = new TreeMap<String, @Nullable Double>();
            for (var name : present.getValue().keySet())
                if ((kept == null || !kept.limits().containsKey(name))
                        && changes.claims().mayReset(quota, name)) removed.put(name, null);
            if (!removed.isEmpty())
                changes.prune(List.of(quota), Plan.of(new Quotas.Change(present.getKey(), removed)));
        }
    }

    static List<?> export(RequestSender kafka, Selection selection) throws IOException, InterruptedException {
        var entries = new ArrayList<Object>();
        Quotas.read(kafka, Quotas.Entity.ANY).limits().forEach((entity, all) -> {
            var quota = OwnedObject.quota(entity.names());
            if (!selection.includes(quota)) return;
            var limits = selection.settings(quota, all);
            if (limits.isEmpty()) return;
            var entry = new LinkedHashMap<String, Object>();
            for (var type : Quotas.TYPES) {
                var name = entity.names().get(type);
                if (name != null) entry.put(field(type), name);
                else if (entity.names().containsKey(type)) entry.put("default-" + type, true);
            }
            limits.forEach((name, limit) -> entry.put(name, ClusterFile.plain(Quotas.format(limit))));
            entries.add(entry);
        });
        return entries;
    }
}
