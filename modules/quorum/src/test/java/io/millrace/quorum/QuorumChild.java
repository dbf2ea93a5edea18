package io.millrace.quorum;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.controller.Controller;
import io.millrace.model.Promise;
import io.millrace.quorum.ratis.RatisMetadataLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// A process with its own quorum. It keeps creating topics, several at once, and prints the name of each
/// acknowledged one, until it is killed.
final class QuorumChild {

    private static final int AT_ONCE = 32;

    private record Creation(String name, Promise<ControllerResponse> response) {}

    private QuorumChild() {}

    /// Arguments: the directory of the log, the cluster id, the prefix of the topic names.
    public static void main(String[] args) throws Exception {
        var loop = new ManualLoop();
        var log = new RatisMetadataLog(Path.of(args[0]), args[1], 1);
        var quorum = loop.whileBlocked(() -> Quorum.start(
                log,
                new Controller(new PermissiveConfigSchema()),
                args[1],
                loop,
                new RealClock(),
                Duration.ofSeconds(60)));
        var incarnation = Uuid.randomUuid();
        var register = new RegisterNode(1, incarnation, Uuid.ONE_UUID, "", List.of(), true);
        loop.await(quorum.submit(register.replacingNodeIn(quorum.image()), loop));
        loop.await(quorum.submit(new ActivateNode(1, incarnation), loop));
        var pending = new ArrayDeque<Creation>();
        for (int i = 0; ; i++) {
            var name = args[2] + "-" + i;
            pending.add(new Creation(name, quorum.submit(QuorumTest.create(name), loop)));
            if (pending.size() < AT_ONCE) continue;
            var first = pending.remove();
            if (loop.await(first.response()) instanceof TopicsCreated made
                    && made.topics().get(0).topic() != null) System.out.println("made " + first.name());
        }
    }
}
