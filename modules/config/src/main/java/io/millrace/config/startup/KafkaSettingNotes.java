package io.millrace.config.startup;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Says why settings of Kafka have no effect here, and what does the same. Only for those that many files contain.
public final class KafkaSettingNotes {

    private static final String NO_TICKET = "a node needs only its keytab, so it has no Kerberos ticket to renew";
    private static final String OWN_CONNECTIONS =
            "nodes always encrypt the connections between them, and have nothing to configure there";
    private static final String QUORUM = "nodes find each other when they join: see `millrace cluster invite`";
    private static final String REPLICATION = "follows from the number of nodes, at most 3";
    private static final String SYNCED =
            "an acknowledged record is on the disk; the topic setting durability changes that";
    private static final String TUNED = "needs no tuning here";
    private static final String BALANCED = "the cluster balances itself; see cluster.balance";
    private static final String PLUGIN = "plugins in Java cannot be loaded";
    private static final String STORE =
            "tiered storage is built in: set object.store.url; see docs/operate/object-storage.md";
    private static final String METRICS = "metrics for Prometheus are at http.listen";

    private static final Map<String, String> NAMES = Map.ofEntries(
            entry("auto.leader.rebalance.enable", BALANCED),
            entry("background.threads", TUNED),
            entry("inter.broker.listener.name", OWN_CONNECTIONS),
            entry("leader.imbalance.check.interval.seconds", BALANCED),
            entry("log.flush.interval.messages", SYNCED),
            entry("log.flush.interval.ms", SYNCED),
            entry("log.flush.scheduler.interval.ms", SYNCED),
            entry("num.recovery.threads.per.data.dir", TUNED),
            entry("num.replica.fetchers", TUNED),
            entry("offsets.topic.replication.factor", REPLICATION),
            entry("sasl.kerberos.kinit.cmd", NO_TICKET),
            entry("sasl.kerberos.min.time.before.relogin", NO_TICKET),
            entry("sasl.kerberos.ticket.renew.jitter", NO_TICKET),
            entry("sasl.kerberos.ticket.renew.window.factor", NO_TICKET),
            entry("sasl.mechanism.inter.broker.protocol", OWN_CONNECTIONS),
            entry("security.inter.broker.protocol", OWN_CONNECTIONS),
            entry("share.coordinator.state.topic.replication.factor", REPLICATION),
            entry("socket.receive.buffer.bytes", TUNED),
            entry("socket.send.buffer.bytes", TUNED),
            entry("transaction.state.log.replication.factor", REPLICATION));

    /// The first one that fits applies.
    private static final List<Map.Entry<String, String>> PREFIXES = List.of(
            entry("controller.quorum.", QUORUM),
            entry("metrics.", METRICS),
            entry("metric.", METRICS),
            entry("kafka.metrics.", METRICS),
            entry("remote.log.manager.", TUNED),
            entry("remote.log.reader.", TUNED),
            entry("remote.log.index.", "see object.store.cache.bytes"),
            entry("remote.log.", STORE),
            entry("rsm.config.", STORE),
            entry("rlmm.config.", STORE),
            entry("confluent.", "a setting of Confluent Platform"),
            entry("replica.fetch.", TUNED),
            entry("replica.socket.", TUNED));

    private KafkaSettingNotes() {}

    /// The reason, without a subject; nothing for settings that need no explanation.
    public static Optional<String> of(String name) {
        if (name.endsWith(".class.name") && !name.startsWith("remote.log.")) return Optional.of(PLUGIN);
        var prefixed = PREFIXES.stream()
                .filter(prefix -> name.startsWith(prefix.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
        return Optional.ofNullable(NAMES.get(name)).or(() -> prefixed);
    }
}
