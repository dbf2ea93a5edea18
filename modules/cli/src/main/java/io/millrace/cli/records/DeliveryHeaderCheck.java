package io.millrace.cli.records;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandException;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.TopicSettings;
import io.millrace.model.record.HonouredHeaders;
import io.millrace.model.record.HonouredHeaders.Refusal;
import io.millrace.model.record.LogRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Refuses a record of `produce` if the cluster would ignore its delay, priority or expiry time. It connects at
/// the first record with such a header. Belongs to one thread.
public final class DeliveryHeaderCheck implements AutoCloseable {

    /// The settings of the topic may change while `produce` reads its input.
    private static final long MAX_AGE_NS = Duration.ofSeconds(1).toNanos();

    private final Callable<? extends Admin> connect;
    private @Nullable Admin admin;

    /// Null if the cluster does not tell, and before it is asked.
    private @Nullable HonouredHeaders honoured;

    private long askedNs;

    DeliveryHeaderCheck(Callable<? extends Admin> connect) {
        this.connect = connect;
    }

    /// @throws CommandException if the record must not be sent
    void require(ProducerRecord<byte[], byte[]> record) throws Exception {
        var checked = deliveryHeaders(record);
        if (checked == null) return;
        if (admin == null || System.nanoTime() - askedNs > MAX_AGE_NS) {
            if (admin == null) admin = connect.call();
            honoured = find(ClusterAdmin.kafka(admin), record.topic()).orElse(null);
            askedNs = System.nanoTime();
        }
        var refusal = (honoured == null ? HonouredHeaders.NONE : honoured).refusal(checked, System.currentTimeMillis());
        if (refusal.isEmpty()) return;
        throw switch (refusal.get()) {
            case Refusal.Invalid(var reason) -> CommandException.usage(reason);
            case Refusal.NoDelays() -> noDelays(record.topic(), honoured != null);
        };
    }

    /// Whether a topic without delays would refuse the record.
    static boolean needsDelays(ProducerRecord<byte[], byte[]> record) {
        var checked = deliveryHeaders(record);
        return checked != null
                && HonouredHeaders.NONE
                        .refusal(checked, System.currentTimeMillis())
                        .isPresent();
    }

    /// Fails unless the topic is known to delay records.
    public static void requireDelays(RequestSender kafka, String topic) throws Exception {
        var found = find(kafka, topic);
        if (found.filter(HonouredHeaders::delays).isEmpty()) throw noDelays(topic, found.isPresent());
    }

    /// Null if the record has none.
    private static @Nullable LogRecord deliveryHeaders(ProducerRecord<byte[], byte[]> record) {
        boolean hasAny = false;
        for (Header header : record.headers()) hasAny |= HonouredHeaders.isChecked(header.key());
        if (!hasAny) return null;
        var headers = Arrays.stream(record.headers().toArray())
                .map(header -> new LogRecord.Header(header.key(), Utils.wrapNullable(header.value())))
                .toList();
        return new LogRecord(-1, -1, Utils.wrapNullable(record.key()), null, headers);
    }

    /// Older nodes tell only users who may read the settings of the topic.
    private static Optional<HonouredHeaders> find(RequestSender kafka, String topic) throws Exception {
        try {
            var told = TopicMetadata.honouredHeaders(kafka, topic);
            if (told.isPresent()) return told;
        } catch (UnsupportedVersionException _) {
            return Optional.of(HonouredHeaders.NONE); // an old Kafka
        }
        return Setting.policyOf(kafka, topic)
                .map(policy -> new HonouredHeaders(policy.allowsDelays(), policy.hasTimeToLive(), false));
    }

    /// @param isKnown whether the cluster has said so
    private static CommandException noDelays(String topic, boolean isKnown) {
        return isKnown
                ? CommandException.failed(
                        "topic " + topic + " does not delay records",
                        "millrace topic alter %s --config %s=on"
                                .formatted(shellWord(topic), TopicSettings.DELIVERY_DELAY.name()))
                : CommandException.failed(
                        "the cluster does not tell you whether topic " + topic + " delays records",
                        "upgrade all nodes, or get the permission to read the settings of the topic");
    }

    @Override
    public void close() {
        if (admin != null) admin.close();
    }
}
