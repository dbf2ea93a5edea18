package io.millrace.client.config;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Step;
import io.millrace.config.ConfigKey;
import io.millrace.config.SettingRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Changes settings of a topic, a group or a node: all of them, or none.
///
/// @param changes null resets a setting to its default
public record ChangeSettings(ConfigResource.Type kind, String name, Map<String, ? extends @Nullable String> changes)
        implements Step {

    public static ChangeSettings ofTopic(String topic, Map<String, ? extends @Nullable String> changes) {
        return new ChangeSettings(ConfigResource.Type.TOPIC, topic, changes);
    }

    public static ChangeSettings ofGroup(String group, Map<String, ? extends @Nullable String> changes) {
        return new ChangeSettings(ConfigResource.Type.GROUP, group, changes);
    }

    /// Returns settings to their defaults.
    public static ChangeSettings reset(ConfigResource.Type kind, String name, List<String> settings) {
        var changes = new LinkedHashMap<String, @Nullable String>();
        settings.forEach(setting -> changes.put(setting, null));
        return new ChangeSettings(kind, name, changes);
    }

    @Override
    public String description() {
        var text = new StringJoiner(", ", "change " + subject(kind, name) + ": ", "");
        shownChanges()
                .forEach((setting, value) -> text.add(value == null ? "reset " + setting : setting + "=" + value));
        return text.toString();
    }

    /// The changes as they may be printed: a secret is replaced by `(hidden)`.
    public Map<String, @Nullable String> shownChanges() {
        var shown = new LinkedHashMap<String, @Nullable String>();
        changes.forEach(
                (setting, value) -> shown.put(setting, value != null && isSecret(setting) ? "(hidden)" : value));
        return shown;
    }

    private boolean isSecret(String setting) {
        return kind == ConfigResource.Type.BROKER
                && SettingRegistry.describedKey(setting).type() == ConfigKey.Type.PASSWORD;
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        change(kafka, true);
    }

    @Override
    public List<Effect> effects() {
        var shown = new LinkedHashMap<String, @Nullable String>(changes);
        shown.keySet().removeIf(this::isSecret);
        return List.of(new Effect.SettingsChanged(new ConfigResource(kind, name), shown));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        change(kafka, false);
    }

    /// What the cluster answers to the change.
    public AlterConfigsResourceResponse send(RequestSender kafka, boolean validateOnly)
            throws IOException, InterruptedException {
        var request = request(validateOnly);
        // a node changes its own settings, unless it is down
        boolean isRunningNode = kind == ConfigResource.Type.BROKER
                && !name.isEmpty()
                && NodeRequests.unfencedWithControllers(kafka).contains(Integer.valueOf(name));
        var response = isRunningNode
                ? kafka.send(Integer.parseInt(name), Call.of(request), kafka.timeout())
                : kafka.send(Call.of(request));
        return response.responses().getFirst();
    }

    /// Returns when every broker that is not fenced has applied the change, which must have been made.
    ///
    /// A node answers a validation only when its metadata are as new as the controller's. A node that is down is
    /// waited for until it is fenced: from then on it serves no partition.
    public void awaitAllNodes(RequestSender kafka) throws IOException, InterruptedException {
        var confirmed = new HashSet<Integer>();
        Retries.run(kafka, () -> {
            var missing = new TreeSet<>(NodeRequests.unfencedNodes(kafka));
            missing.removeAll(confirmed);
            NodeRequests.sendToAll(missing, node -> kafka.send(node, Call.of(request(true)), NodeRequests.TIMEOUT))
                    .forEach((node, response) -> {
                        if (response.responses().getFirst().errorCode() == Errors.NONE.code()) confirmed.add(node);
                    });
            missing.removeAll(confirmed);
            if (missing.isEmpty()) return true;
            throw new UnansweredException("%s is changed, but node %d has not confirmed that; repeat the command"
                    .formatted(subject(kind, name), missing.getFirst()));
        });
    }

    private IncrementalAlterConfigsRequestData request(boolean validateOnly) {
        var resource = new AlterConfigsResource().setResourceType(kind.id()).setResourceName(name);
        changes.forEach((setting, value) -> resource.configs()
                .add(new AlterableConfig()
                        .setName(setting)
                        .setValue(value)
                        .setConfigOperation((value == null ? OpType.DELETE : OpType.SET).id())));
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
        request.resources().add(resource);
        return request;
    }

    /// Nodes are changed during maintenance, so their changes wait for a restart.
    private void change(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
        Retries.within(kafka, kind == ConfigResource.Type.BROKER ? kafka.timeout() : Duration.ZERO, () -> {
            var result = send(kafka, validateOnly);
            ClientException.check(result.errorCode(), result.errorMessage(), subjectOf(kind, name));
            return result;
        });
    }

    /// What a refusal to read or change the settings of a resource is about.
    static Subject subjectOf(ConfigResource.Type kind, String name) {
        if (kind == ConfigResource.Type.TOPIC) return Subject.topic(name);
        return kind == ConfigResource.Type.GROUP ? Subject.group(name) : Subject.of(subject(kind, name));
    }

    /// Such as `topic orders` or `all nodes`.
    public static String subject(ConfigResource.Type kind, String name) {
        if (kind == ConfigResource.Type.BROKER) return name.isEmpty() ? "all nodes" : "node " + name;
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + name;
    }
}
