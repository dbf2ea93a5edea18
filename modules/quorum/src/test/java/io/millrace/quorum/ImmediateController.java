package io.millrace.quorum;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.quorum.image.MetadataCache;
import java.util.function.Consumer;

/// A controller without a quorum: its decisions are in the metadata at once.
public final class ImmediateController {

    private final Controller controller = new Controller(new KafkaConfigSchema());
    private final MetadataCache metadataCache;

    public ImmediateController(MetadataCache metadataCache) {
        this.metadataCache = metadataCache;
    }

    public ControllerResponse execute(ControllerCommand command) {
        var before = metadataCache.newest();
        var result = controller.decide(before, command, 0);
        metadataCache.publish(before.after(result.records(), before.index() + 1));
        return result.response();
    }

    /// The same with a callback, as parts of the controller call it.
    public boolean tryDecide(ControllerCommand command, Consumer<ControllerResponse> callback) {
        callback.accept(execute(command));
        return true;
    }
}
