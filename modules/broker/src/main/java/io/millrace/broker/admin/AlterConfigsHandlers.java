package io.millrace.broker.admin;

import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.NewConfigs;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ConfigCommand.ReplaceConfigs;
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
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// IncrementalAlterConfigs (versions 0 to 1), which changes single settings of a resource, and AlterConfigs
/// (versions 0 to 2), which replaces all of them.
public final class AlterConfigsHandlers {

    private final Quorum quorum;
    private final int nodeId;
    private final SecuritySettingChanges securityChanges;
    private final NamedResourceCheck namedResources;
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
                var edit = new ConfigEdits(parsed.get(), changes);
                missingRight(context, edit.resource(), newValues(edit))
                        .ifPresentOrElse(decided::add, () -> edits.add(edit));
            }
        }
        var requested = new Changes<>(edits, ConfigEdits::resource, edit -> findProblem(context, edit));
        return submitUsable(context, requested, usable -> new AlterConfigs(usable, request.validateOnly()), decided)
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

    private Promise<Optional<String>> findProblem(RequestContext context, NewConfigs change) {
        if (change.resource().kind() != ConfigResource.Kind.TOPIC) return securityChanges.findProblem(context, change);
        var settings = new TreeMap<String, String>();
        for (var entry : change.settings()) if (entry.value() != null) settings.put(entry.name(), entry.value());
        return keyOrder.checkSettings(context.shard(), change.resource().name(), settings);
    }

    private static List<ConfigEntry> newValues(ConfigEdits edits) {
        return edits.edits().stream()
                .filter(edit -> edit.op() == Op.SET || edit.op() == Op.APPEND)
                .map(edit -> new ConfigEntry(edit.name(), edit.value()))
                .toList();
    }

    private Optional<Outcome> missingRight(
            RequestContext context, ConfigResource resource, List<ConfigEntry> settings) {
        return namedResources
                .check(context, resource, settings)
                .map(refusal -> new Outcome(resource, refusal.code(), refusal.message()));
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
        var configs = new ArrayList<NewConfigs>();
        for (var resource : request.resources()) {
            var parsed = resource(resource.resourceType(), resource.resourceName());
            if (parsed.isEmpty()) {
                refused.add(unknownType(resource.resourceType(), resource.resourceName()));
            } else if (isAnotherBroker(parsed.get())) {
                refused.add(wrongBroker(parsed.get()));
            } else {
                var change = new NewConfigs(
                        parsed.get(),
                        resource.configs().stream()
                                .map(config -> new ConfigEntry(config.name(), config.value()))
                                .toList());
                missingRight(context, change.resource(), change.settings())
                        .ifPresentOrElse(refused::add, () -> configs.add(change));
            }
        }
        var requested = new Changes<>(configs, NewConfigs::resource, change -> findProblem(context, change));
        return submitUsable(context, requested, usable -> new ReplaceConfigs(usable, request.validateOnly()), refused)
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

    /// The requested changes, one per resource.
    ///
    /// @param problemOf why this node could not use a change; empty if it could
    private record Changes<T>(
            List<T> all, Function<T, ConfigResource> resourceOf, Function<T, Promise<Optional<String>>> problemOf) {}

    /// Refuses the changes that this node could not use, and submits the others. As in Kafka, the code is
    /// INVALID_REQUEST.
    private <T> Promise<List<Outcome>> submitUsable(
            RequestContext context,
            Changes<T> changes,
            Function<List<T>, ControllerCommand> commandOf,
            List<Outcome> decided) {
        var checks = changes.all().stream().map(changes.problemOf()).toList();
        return Promise.allOf(checks).flatMap(problems -> {
            var usable = new ArrayList<T>();
            var outcomes = new ArrayList<>(decided);
            for (int i = 0; i < problems.size(); i++) {
                var change = changes.all().get(i);
                var resource = changes.resourceOf().apply(change);
                var problem = problems.get(i);
                if (problem.isEmpty()) usable.add(change);
                else outcomes.add(new Outcome(resource, Errors.INVALID_REQUEST, problem.get()));
            }
            var resources = usable.stream().map(changes.resourceOf()).toList();
            return submit(context, commandOf.apply(usable), resources, outcomes);
        });
    }

    private Promise<List<Outcome>> submit(
            RequestContext context, ControllerCommand command, List<ConfigResource> resources, List<Outcome> decided) {
        if (resources.isEmpty()) return Promise.completed(decided);
        return quorum.submit(command, context.shard().loop()).map(result -> {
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
