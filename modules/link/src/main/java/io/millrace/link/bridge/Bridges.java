package io.millrace.link.bridge;

import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.SourceConfig;
import io.millrace.net.Loop;

/// Runs the bridges to RabbitMQ that this node is responsible for. Called on one event loop, on which the promises
/// complete. No method blocks.
public interface Bridges {

    /// Checks the options, and that RabbitMQ has what they name.
    ///
    /// @return a [LinkAnswer.Plan], or [LinkAnswer.Failed]
    Promise<LinkAnswer> plan(String name, LinkSpec spec, SourceConfig config, Loop loop);

    /// Starts a bridge. It is stopped when its link changes, or another node becomes responsible. The bridge of a
    /// paused link carries nothing, and only keeps its shadow from harming RabbitMQ.
    Running start(Link link, SourceConfig config);

    /// The link is deleted: removes what its bridge has created in RabbitMQ.
    void onDeleted(Link link, SourceConfig config);

    /// A bridge that runs on this node.
    interface Running {

        LinkStatus status();

        void stop();
    }
}
