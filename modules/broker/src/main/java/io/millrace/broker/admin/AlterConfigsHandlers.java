package io.millrace.broker.admin;

import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredConfigs;
import io.millrace.metadata.command.ControllerResponse.ConfigsAltered;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.LoggerLevels;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.KeyOrderCheck;
import io.millrace.quorum.Quorum;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.ErrorMessages;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// IncrementalAlterConfigs (versions 0 to 1), which changes single settings of a resource, and AlterConfigs
/// (versions 0 to 2), which replaces them. [SettingWrites] turns both into edits for the controller.
public final class AlterConfigsHandlers {

    /// The controller decides a request in one step. Kafka's controller has the same limit for its records.
    private static final int MAX_RESOURCES = 10_000;

    private static final String TOO_MANY =
            "A request may change at most " + MAX_RESOURCES + " resources: send several requests.";
    private static final String NO_MEMORY = "The node has no memory for so many changes now: send fewer at a time.";
    private static final long EDIT_BYTES = 64;

    private final Quorum quorum;
    private final int nodeId;
    private final SecuritySettingChanges securityChanges;
    private final NamedResourceCheck namedResources;
    private final SettingListing listing;
    private final BrokerLoggers loggers;
    private final KeyOrderCheck keyOrder;

    public AlterConfigsHandlers(
            Quorum quorum,
            SecuritySettingChanges securityChanges,
            KeyOrderCheck keyOrder,
            EffectiveConfig configs,
            LoggerLevels loggerLevels,
            int nodeId) {
        this.quorum = quorum;
        this.securityChanges = securityChanges;
        this.namedResources = new NamedResourceCheck(configs);
        this.listing = new SettingListing(configs);
        this.nodeId = nodeId;
        this.keyOrder = keyOrder;
        this.loggers = new BrokerLoggers(loggerLevels, nodeId);
    }

    /// The result for one resource, in the form that both responses have.
    private record Outcome(
            byte type, String name, Errors code, @Nullable String message) {
        Outcome(ConfigResource resource, Errors code, @Nullable String message) {
            this((byte) resource.kind().code(), resource.name(), code, message);
        }
    }

    public Promise<IncrementalAlterConfigsResponseData> incrementalAlterConfigs(
            RequestContext context, IncrementalAlterConfigsRequestData request) {
        var decided = new ArrayList<Outcome>();
        var edits = new ArrayList<ConfigEdits>();
        for (var resource : request.resources()) {
            if (resource.resourceType() == BrokerLoggers.TYPE) {
                decided.add(alterLoggers(resource, request.validateOnly()));
                continue;
            }
            var parsed = resource(resource.resourceType(), resource.resourceName());
            var unknownOp = resource.configs().stream()
                    .filter(config -> op(config).isEmpty())
                    .findFirst();
            if (parsed.isEmpty()) {
                decided.add(unknownType(resource.resourceType(), resource.resourceName()));
            } else if (isAnotherBroker(parsed.get()) && !isDown(context, parsed.get())) {
                decided.add(wrongBroker(parsed.get()));
            } else if (unknownOp.isPresent()) {
                var config = unknownOp.get();
                var message = "unknown operation %d for setting %s".formatted(config.configOperation(), config.name());
                decided.add(new Outcome(parsed.get(), Errors.INVALID_REQUEST, message));
            } else {
                var changes = resource.configs().stream()
                        .map(config -> new ConfigEdit(config.name(), op(config).orElseThrow(), config.value()))
                        .toList();
                edits.add(new ConfigEdits(parsed.get(), changes));
            }
        }
        return submitInterpreted(
                        context, edits, requested -> incremental(context, requested), request.validateOnly(), decided)
                .map(outcomes -> new IncrementalAlterConfigsResponseData()
                        .setResponses(outcomes.stream()
                                .map(outcome -> new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                                        .setErrorCode(context.countError(outcome.code())
                                                .code())
                                        .setErrorMessage(ErrorMessages.shorten(outcome.message()))
                                        .setResourceType(outcome.type())
                                        .setResourceName(outcome.name()))
                                .toList()));
    }

    private Promise<Optional<String>> findProblem(RequestContext context, ConfigEdits edits) {
        if (edits.resource().kind() != ConfigResource.Kind.TOPIC) return securityChanges.findProblem(context, edits);
        var settings = new TreeMap<>(context.image().config(edits.resource()));
        for (var edit : edits.edits()) {
            if (edit.op() == Op.DELETE) settings.remove(edit.name());
            else if (edit.op() == Op.SET && edit.value() != null) settings.put(edit.name(), edit.value());
        }
        return keyOrder.checkSettings(context.shard(), edits.resource().name(), settings);
    }

    /// This node cannot list the settings of a broker that is down.
    private SettingWrites writes(RequestContext context, ConfigEdits request) {
        var resource = request.resource();
        return new SettingWrites(
                request, isAnotherBroker(resource) ? List.of() : listing.of(context, resource, _ -> true));
    }

    private static List<ConfigEntry> newValues(ConfigEdits edits) {
        return edits.edits().stream()
                .filter(edit -> edit.op() == Op.SET || edit.op() == Op.APPEND)
                .map(edit -> new ConfigEntry(edit.name(), edit.value()))
                .toList();
    }

    /// The outcome of a change that the controller is not asked for; empty for other changes. As in Kafka, the
    /// code for settings that this node could not use is INVALID_REQUEST.
    private Promise<Optional<Outcome>> decideLocally(RequestContext context, ConfigEdits change) {
        var resource = change.resource();
        boolean isView = resource.kind() == ConfigResource.Kind.TOPIC
                && context.image().view(resource.name()).isPresent();
        if (isView && change.edits().isEmpty())
            return Promise.completed(Optional.of(new Outcome(resource, Errors.NONE, null)));
        var missingRight = namedResources
                .check(context, resource, newValues(change))
                .map(refusal -> new Outcome(resource, refusal.code(), refusal.message()));
        if (missingRight.isPresent()) return Promise.completed(missingRight);
        return findProblem(context, change)
                .map(problem -> problem.map(text -> new Outcome(resource, Errors.INVALID_REQUEST, text)));
    }

    /// Levels of loggers belong to this process, so the controller has no part in them.
    private Outcome alterLoggers(
            IncrementalAlterConfigsRequestData.AlterConfigsResource resource, boolean validateOnly) {
        var refusal = loggers.alter(resource, validateOnly);
        return new Outcome(
                resource.resourceType(),
                resource.resourceName(),
                refusal.map(BrokerLoggers.Refusal::code).orElse(Errors.NONE),
                refusal.map(BrokerLoggers.Refusal::message).orElse(null));
    }

    public Promise<AlterConfigsResponseData> alterConfigs(RequestContext context, AlterConfigsRequestData request) {
        var refused = new ArrayList<Outcome>();
        var edits = new ArrayList<ConfigEdits>();
        for (var resource : request.resources()) {
            var parsed = resource(resource.resourceType(), resource.resourceName());
            if (parsed.isEmpty()) {
                refused.add(unknownType(resource.resourceType(), resource.resourceName()));
            } else if (isAnotherBroker(parsed.get())) {
                refused.add(wrongBroker(parsed.get()));
            } else {
                var values = resource.configs().stream()
                        .map(config -> new ConfigEdit(config.name(), Op.SET, config.value()))
                        .toList();
                edits.add(new ConfigEdits(parsed.get(), values));
            }
        }
        return submitInterpreted(
                        context,
                        edits,
                        requested -> writes(context, requested).replacement(),
                        request.validateOnly(),
                        refused)
                .map(outcomes -> new AlterConfigsResponseData()
                        .setResponses(outcomes.stream()
                                .map(outcome -> new AlterConfigsResourceResponse()
                                        .setErrorCode(context.countError(outcome.code())
                                                .code())
                                        .setErrorMessage(ErrorMessages.shorten(outcome.message()))
                                        .setResourceType(outcome.type())
                                        .setResourceName(outcome.name()))
                                .toList()));
    }

    private ConfigEdits incremental(RequestContext context, ConfigEdits requested) {
        var written = writes(context, requested).incremental();
        return OwnClients.haveSent(context)
                ? SettingWrites.resettingFsync(written, context.image().config(requested.resource()))
                : written;
    }

    /// To interpret the request for a resource, all its settings are listed, and each can become an edit. So that
    /// is done a few resources at a time. If the memory runs out, nothing is changed.
    private Promise<List<Outcome>> submitInterpreted(
            RequestContext context,
            List<ConfigEdits> requested,
            UnaryOperator<ConfigEdits> interpret,
            boolean validateOnly,
            List<Outcome> decided) {
        if (requested.size() > MAX_RESOURCES)
            return Promise.completed(withRefused(decided, requested, Errors.POLICY_VIOLATION, TOO_MANY));
        return IncrementalAnswer.of(
                        context,
                        requested,
                        ConfigEdits::resource,
                        change -> Promise.completed(Optional.of(interpret.apply(change))),
                        _ -> Optional.<ConfigEdits>empty(),
                        change -> EDIT_BYTES * change.orElseThrow().edits().size())
                .flatMap(changes -> changes.contains(Optional.<ConfigEdits>empty())
                        ? Promise.completed(withRefused(decided, requested, Errors.REQUEST_TIMED_OUT, NO_MEMORY))
                        : submitUsable(
                                context,
                                changes.stream().map(Optional::orElseThrow).toList(),
                                validateOnly,
                                decided));
    }

    private static List<Outcome> withRefused(
            List<Outcome> decided, List<ConfigEdits> refused, Errors code, String message) {
        var outcomes = new ArrayList<>(decided);
        for (var change : refused) outcomes.add(new Outcome(change.resource(), code, message));
        return outcomes;
    }

    /// Submits the changes that this node does not decide itself.
    private Promise<List<Outcome>> submitUsable(
            RequestContext context, List<ConfigEdits> changes, boolean validateOnly, List<Outcome> decided) {
        var checks =
                changes.stream().map(change -> decideLocally(context, change)).toList();
        return Promise.allOf(checks).flatMap(local -> {
            var usable = new ArrayList<ConfigEdits>();
            var outcomes = new ArrayList<>(decided);
            for (int i = 0; i < changes.size(); i++) {
                var change = changes.get(i);
                local.get(i).ifPresentOrElse(outcomes::add, () -> usable.add(change));
            }
            var resources = usable.stream().map(ConfigEdits::resource).toList();
            return submit(context, new AlterConfigs(usable, validateOnly), resources, outcomes);
        });
    }

    private Promise<List<Outcome>> submit(
            RequestContext context, ControllerCommand command, List<ConfigResource> resources, List<Outcome> decided) {
        if (resources.isEmpty()) return Promise.completed(decided);
        return quorum.submit(command, context.shard().loop(), context.requester())
                .map(result -> {
                    var outcomes = new ArrayList<>(decided);
                    altered(result, resources)
                            .forEach(outcome ->
                                    outcomes.add(new Outcome(outcome.resource(), outcome.code(), outcome.message())));
                    return outcomes;
                });
    }

    private static List<AlteredConfigs> altered(ControllerResponse result, List<ConfigResource> resources) {
        if (result instanceof ConfigsAltered(var altered)) return altered;
        return resources.stream()
                .map(resource -> new AlteredConfigs(
                        resource, Errors.NOT_CONTROLLER, "the controller is not available, try again"))
                .toList();
    }

    /// As in Kafka, a broker's own settings must be changed through that broker. Settings of all brokers, which
    /// have an empty name, can be changed through any.
    private boolean isAnotherBroker(ConfigResource resource) {
        return resource.kind() == ConfigResource.Kind.BROKER
                && !resource.name().isEmpty()
                && !resource.name().equals(Integer.toString(nodeId));
    }

    /// A broker that is down cannot change its own settings, so any other does it. Kafka's clients do not ask for
    /// that; `millrace node replace` does.
    private static boolean isDown(RequestContext context, ConfigResource broker) {
        return context.image().nodes().stream()
                .anyMatch(node -> node.isFenced() && Integer.toString(node.id()).equals(broker.name()));
    }

    private Outcome wrongBroker(ConfigResource resource) {
        var message =
                "Unexpected broker id, expected %d or empty string, but received %s".formatted(nodeId, resource.name());
        return new Outcome(resource, Errors.INVALID_REQUEST, message);
    }

    private static Outcome unknownType(byte type, String name) {
        return new Outcome(
                type, name, Errors.INVALID_REQUEST, "resources of type %d have no configuration".formatted(type));
    }

    /// Empty if resources of this type have no configuration.
    static Optional<ConfigResource> resource(byte type, String name) {
        for (var kind : ConfigResource.Kind.values()) {
            if (kind.code() == type) return Optional.of(new ConfigResource(kind, name));
        }
        return Optional.empty();
    }

    private static Optional<Op> op(AlterableConfig config) {
        return switch (config.configOperation()) {
            case 0 -> Optional.of(Op.SET);
            case 1 -> Optional.of(Op.DELETE);
            case 2 -> Optional.of(Op.APPEND);
            case 3 -> Optional.of(Op.SUBTRACT);
            default -> Optional.empty();
        };
    }
}
