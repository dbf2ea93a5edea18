package io.millrace.client.queue;

import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Step;
import io.millrace.config.TopicSettings;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives the settings of a queue to a topic that only the workers of that queue have read. The jobs that they have
/// finished then go, as in every queue, so that is no loss.
public record TakeOverTopic(ChangeSettings settings) implements Step {

    @Override
    public String description() {
        return settings.description();
    }

    @Override
    public List<Effect> effects() {
        var counted = new LinkedHashMap<String, @Nullable String>(settings.changes());
        counted.remove(TopicSettings.RETENTION_CONSUMERS.name());
        return ChangeSettings.ofTopic(settings.name(), counted).effects();
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        settings.validate(kafka);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        settings.run(kafka);
    }
}
