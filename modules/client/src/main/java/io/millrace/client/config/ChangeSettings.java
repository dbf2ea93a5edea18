package io.millrace.client.config;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Step;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Changes settings of a topic, a group or a node: all of them, or none.
///
/// @param changes null resets a setting to its default
public record ChangeSettings(ConfigResource.Kind kind, String name, Map<String, ? extends @Nullable String> changes)
        implements Step {

    public static ChangeSettings ofTopic(String topic, Map<String, ? extends @Nullable String> changes) {
        return new ChangeSettings(ConfigResource.Kind.TOPIC, topic, changes);
    }

    public static ChangeSettings ofGroup(String group, Map<String, ? extends @Nullable String> changes) {
        return new ChangeSettings(ConfigResource.Kind.GROUP, group, changes);
    }

    @Override
    public String description() {
        var text = new StringJoiner(", ", "change " + subject() + ": ", "");
        changes.forEach((setting, value) -> text.add(value == null ? "reset " + setting : setting + "=" + value));
        return text.toString();
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        var result = Setting.validate(kafka, kind, name, changes);
        ClientException.check(result.errorCode(), result.errorMessage(), subject());
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        var result = Setting.alter(kafka, kind, name, changes);
        ClientException.check(result.errorCode(), result.errorMessage(), subject());
    }

    private String subject() {
        return (kind == ConfigResource.Kind.BROKER ? "node" : kind.name().toLowerCase(Locale.ROOT)) + " " + name;
    }
}
