package io.millrace.sim.workload;

import io.millrace.config.TopicSettings;

/// An administrator that switches the uploads of a topic off and on again; or its tiering, if the topic allows
/// that its objects are deleted then.
public final class TieringSwitchWorkload extends PeriodicWorkload {

    private static final int MAX_PAUSE_MS = 3_000;

    private final boolean deletesObjects;
    private boolean isOn = true;

    public TieringSwitchWorkload(WorkloadContext context, TopicHistory history) {
        super(context, history, MAX_PAUSE_MS);
        this.deletesObjects = history.spec().settings().containsKey(TopicSettings.REMOTE_DELETE_ON_DISABLE.name());
    }

    @Override
    void runOnce() {
        setPending(true);
        isOn = !isOn;
        if (deletesObjects) history.retentionModel().allowAnyStart();
        var change = deletesObjects
                ? new TopicConfigChange(client, history, TopicSettings.REMOTE_STORAGE.name(), Boolean.toString(isOn))
                : new TopicConfigChange(
                        client, history, TopicSettings.REMOTE_COPY_DISABLE.name(), Boolean.toString(!isOn));
        client.simulation().trace(() -> "%s: %s=%s".formatted(history.topic(), change.name(), change.value()));
        change.send(() -> {
            setPending(false);
            start();
        });
    }

    @Override
    public String toString() {
        return "switching the tiering of " + history.topic();
    }
}
