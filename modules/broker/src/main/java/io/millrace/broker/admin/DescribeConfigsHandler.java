package io.millrace.broker.admin;

import io.millrace.config.ConfigKey;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.LoggerLevels;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.ErrorMessages;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/// DescribeConfigs, versions 1 to 4: the settings of a resource, each with its value and the source of that value.
///
/// [SettingListing] decides which source and flags a setting is shown with. Its synonyms have the true source.
public final class DescribeConfigsHandler
        implements ApiHandler<DescribeConfigsRequestData, DescribeConfigsResponseData> {

    /// The size of a response is an `int`. This is enough for 100,000 topics with documentation.
    private static final long MAX_RESPONSE_BYTES = 1L << 30;

    private static final String TOO_LARGE =
            "The response would be larger than 1 GiB: ask for fewer resources at a time.";
    private static final String NO_MEMORY =
            "The node has no memory for so many resources now: ask for fewer resources at a time.";

    // estimates of heap: the list of a resource, an entry without its encoding, and the references to an entry
    private static final int LISTING_BYTES = 512;
    private static final int ENTRY_BYTES = 768;
    private static final int REFERENCE_BYTES = 12;

    private final SettingListing listing;
    private final int nodeId;
    private final BrokerLoggers loggers;

    public DescribeConfigsHandler(EffectiveConfig configs, LoggerLevels loggerLevels, int nodeId) {
        this.listing = new SettingListing(configs);
        this.nodeId = nodeId;
        this.loggers = new BrokerLoggers(loggerLevels, nodeId);
    }

    @Override
    public Promise<DescribeConfigsResponseData> handle(RequestContext context, DescribeConfigsRequestData request) {
        var entries = new Entries(context, request);
        return IncrementalAnswer.of(
                        context,
                        request.resources(),
                        DescribeConfigsResource::resourceName,
                        resource -> Promise.completed(result(context, entries, resource)),
                        resource -> refused(context, resource, Errors.REQUEST_TIMED_OUT, NO_MEMORY),
                        entries::heapBytes)
                .map(results -> new DescribeConfigsResponseData().setResults(results));
    }

    /// Hashes only the name and the value, and not the whole definition of the setting.
    private record EntryKey(ListedSetting setting) {

        @Override
        public int hashCode() {
            return 31 * setting.name().hashCode()
                    + Objects.hashCode(setting.actual().text());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof EntryKey key && setting.equals(key.setting);
        }
    }

    /// The entries of one response. Equal settings share an entry.
    private final class Entries {

        private final RequestContext context;
        private final DescribeConfigsRequestData request;
        private final Map<EntryKey, DescribeConfigsResourceResult> bySetting = new HashMap<>();

        /// All settings of the resources that are listed as a whole, in case they are named again.
        private final Map<ConfigResource, List<DescribeConfigsResourceResult>> byResource = new HashMap<>();

        /// Of the entries that [#heapBytes] has not reported yet.
        private long newBytes;

        private long responseBytes;

        Entries(RequestContext context, DescribeConfigsRequestData request) {
            this.context = context;
            this.request = request;
        }

        List<DescribeConfigsResourceResult> of(ConfigResource resource, @Nullable List<String> names) {
            boolean wantsAll = names == null || names.isEmpty();
            Predicate<String> isWanted = names == null || wantsAll ? _ -> true : new HashSet<>(names)::contains;
            // only the listing of a topic saves work for settings that are not wanted
            if (!wantsAll && resource.kind() == ConfigResource.Kind.TOPIC) return list(resource, isWanted);
            var all = byResource.computeIfAbsent(resource, _ -> list(resource, _ -> true));
            return wantsAll
                    ? all
                    : all.stream().filter(entry -> isWanted.test(entry.name())).toList();
        }

        private List<DescribeConfigsResourceResult> list(ConfigResource resource, Predicate<String> isWanted) {
            var settings = listing.of(context, resource, isWanted);
            newBytes += LISTING_BYTES;
            return settings.stream()
                    .map(setting -> bySetting.computeIfAbsent(new EntryKey(setting), _ -> encode(setting)))
                    .toList();
        }

        private DescribeConfigsResourceResult encode(ListedSetting setting) {
            var entry = entry(request, setting);
            newBytes += ENTRY_BYTES + entry.encode(context.version());
            return entry;
        }

        /// What a result adds to the heap. Also adds it to `responseBytes`.
        long heapBytes(DescribeConfigsResult result) {
            responseBytes += result.size(new ObjectSerializationCache(), context.version());
            long bytes = newBytes + (long) REFERENCE_BYTES * result.configs().size();
            newBytes = 0;
            return bytes;
        }
    }

    private DescribeConfigsResult result(RequestContext context, Entries entries, DescribeConfigsResource resource) {
        if (entries.responseBytes > MAX_RESPONSE_BYTES)
            return refused(context, resource, Errors.REQUEST_TIMED_OUT, TOO_LARGE);
        if (resource.resourceType() == BrokerLoggers.TYPE) return loggers(context, entries, resource);
        var parsed = AlterConfigsHandlers.resource(resource.resourceType(), resource.resourceName());
        if (parsed.isEmpty()) {
            var message = "resources of type %d have no configuration".formatted(resource.resourceType());
            return refused(context, resource, Errors.INVALID_REQUEST, message);
        }
        return findRefusal(context, parsed.get())
                .map(refusal -> refused(context, resource, refusal.code(), refusal.message()))
                .orElseGet(() -> described(resource, entries.of(parsed.get(), resource.configurationKeys())));
    }

    private record Refusal(Errors code, String message) {}

    private Optional<Refusal> findRefusal(RequestContext context, ConfigResource resource) {
        var name = resource.name();
        return switch (resource.kind()) {
            case TOPIC -> findTopicRefusal(context, name);
            case BROKER ->
                invalidIf(
                        !name.isEmpty() && !name.equals(Integer.toString(nodeId)),
                        "Unexpected broker id, expected %d or empty string, but received %s".formatted(nodeId, name));
            case GROUP -> invalidIf(name.isEmpty(), "Group name must not be empty");
            case CLIENT_METRICS -> invalidIf(name.isEmpty(), "Client metrics subscription name is empty");
        };
    }

    private static Optional<Refusal> findTopicRefusal(RequestContext context, String name) {
        var nameError = TopicNameRules.validate(name);
        if (nameError.isPresent()) return Optional.of(new Refusal(Errors.INVALID_TOPIC_EXCEPTION, nameError.get()));
        if (context.image().topic(name).isPresent()
                || context.image().view(name).isPresent()) return Optional.empty();
        return Optional.of(new Refusal(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_OR_PARTITION.message()));
    }

    private static Optional<Refusal> invalidIf(boolean isInvalid, String message) {
        return isInvalid ? Optional.of(new Refusal(Errors.INVALID_REQUEST, message)) : Optional.empty();
    }

    private DescribeConfigsResult loggers(RequestContext context, Entries entries, DescribeConfigsResource resource) {
        var refusal = loggers.validateName(resource.resourceName());
        if (refusal != null) return refused(context, resource, refusal.code(), refusal.message());
        var levels = loggers.describe(resource);
        entries.newBytes += (long) ENTRY_BYTES * levels.size();
        return described(resource, levels);
    }

    private static DescribeConfigsResult described(
            DescribeConfigsResource resource, List<DescribeConfigsResourceResult> entries) {
        return new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setConfigs(entries);
    }

    private static SharedSettingEntry entry(DescribeConfigsRequestData request, ListedSetting listed) {
        var setting = listed.actual();
        var entry = new SharedSettingEntry();
        entry.setName(listed.name())
                .setValue(listed.value())
                .setReadOnly(listed.isReadOnly())
                .setIsSensitive(listed.isSecret())
                .setConfigSource(listed.source().id())
                .setConfigType(type(setting.key().type()));
        if (request.includeSynonyms()) {
            var synonyms = setting.synonyms().stream()
                    .map(layer -> new DescribeConfigsSynonym()
                            .setName(layer.name())
                            .setValue(listed.isSecret() ? null : layer.text())
                            .setSource(layer.source().id()))
                    .toList();
            entry.setSynonyms(synonyms);
        }
        if (request.includeDocumentation())
            entry.setDocumentation(setting.key().documentation().doc());
        return entry;
    }

    private static byte type(ConfigKey.Type type) {
        return switch (type) {
            case BOOLEAN -> 1;
            case STRING -> 2;
            case INT -> 3;
            case SHORT -> 4;
            case LONG -> 5;
            case DOUBLE -> 6;
            case LIST -> 7;
            case PASSWORD -> 9;
        };
    }

    private static DescribeConfigsResult refused(
            RequestContext context, DescribeConfigsResource resource, Errors code, String message) {
        return new DescribeConfigsResult()
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(ErrorMessages.shorten(message))
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName());
    }
}
