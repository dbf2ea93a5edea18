package io.millrace.node.container;

import io.millrace.config.Listeners;
import io.millrace.config.startup.StartupConfig;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.startup.StartupException;
import java.util.List;
import java.util.Optional;

/// How a node starts in a container.
///
/// @param settings    validated; their warnings name the variables that have no effect
/// @param joinOptions how the node finds its cluster
/// @param warnings    what the user may not expect: who can connect, and where the data is
public record ContainerSetup(StartupConfig settings, JoinOptions joinOptions, List<String> warnings) {

    /// Reads the variables, files and volumes of a container.
    ///
    /// @throws StartupException if a value is wrong; or if the node would be less secure than the variables say,
    ///     touch Kafka's data, or stay apart from its cluster
    public static ContainerSetup of(Container container) throws StartupException {
        var files = new MountedFiles(container);
        var draft = KafkaVariables.read(container, files);
        var dataDir = new DataVolumes(container, draft).choose();
        var listeners = new ContainerListeners(container, draft);
        var peers = new ContainerPeers(container, draft, listeners);
        JoinOptions joinOptions;
        if (listeners.staysOnLoopback(dataDir) && !peers.hasOtherNodes()) {
            joinOptions = new JoinOptions(Optional.empty(), peers.key(), false);
            draft.warn("this volume was created without logins, so the node listens on 127.0.0.1 only. To reach it"
                    + " from outside, set MILLRACE_INSECURE=false (TLS and logins) or MILLRACE_INSECURE=true");
        } else {
            listeners.configure(dataDir, peers.hasOtherNodes());
            joinOptions = peers.configure();
        }
        new ImageCertificates(container, draft, files).configure(listeners.forClients(), dataDir);
        new ImageUsers(container, draft, files).configure(listeners.forClients());
        var unused = new UnusedSettings(draft, listeners);
        unused.removeUnsupported();
        unused.removeWithoutListener(draft.validate().values());
        var settings = draft.validate();
        var openListeners = Listeners.of(settings.values()).withoutLogin(settings.values());
        boolean isOpenOnPurpose = container.flag(ContainerListeners.INSECURE).orElse(false);
        files.checkUnused(draft, isOpenOnPurpose ? List.of() : openListeners);
        for (var open : openListeners)
            draft.warn("everybody who can reach %s connects without a login, as %s says"
                    .formatted(open, draft.source(ContainerListeners.LISTENERS)));
        return new ContainerSetup(settings, joinOptions, draft.warnings());
    }
}
