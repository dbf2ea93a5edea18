package io.millrace.cli.link;

import io.millrace.cli.command.CommandException;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.NamePatterns;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that limits a command to some mirrors of a link.
final class TopicSelection {

    @Option(
            names = "--topics",
            paramLabel = "PATTERN...",
            arity = "1..*",
            split = ",",
            hideParamSyntax = true,
            description = "Only these topics, by their names in this cluster. Default: all.")
    private @Nullable List<String> topics;

    NamePatterns patterns() {
        return topics == null ? NamePatterns.ALL : new NamePatterns(topics, List.of());
    }

    /// The link with only the selected mirrors.
    ///
    /// @throws CommandException if a pattern matches no mirror, since it may be misspelt
    LinkStatus of(LinkStatus link) throws CommandException {
        if (topics == null) return link;
        for (var pattern : topics) {
            if (link.mirrors().stream().map(MirrorStatus::topic).noneMatch(NamePatterns.of(pattern)::matches))
                throw CommandException.notFound(
                        "link %s has no topic '%s'".formatted(link.name(), pattern),
                        "see: millrace link status " + link.name());
        }
        var patterns = patterns();
        return withMirrors(
                link,
                link.mirrors().stream()
                        .filter(mirror -> patterns.matches(mirror.topic()))
                        .toList());
    }

    /// The selected ones among the [LinkStatus#uncopiedTopics].
    List<String> uncopied(LinkStatus link) {
        return link.uncopiedTopics().stream()
                .filter(topic -> selects(link, topic))
                .toList();
    }

    /// @param topic its name in either cluster
    boolean selects(LinkStatus link, String topic) {
        return patterns().matches(topic) || patterns().matches(link.spec().prefix() + topic);
    }

    /// The topics of a link that are not promoted or failed over.
    static List<MirrorStatus> attached(LinkStatus link) {
        return link.mirrors().stream()
                .filter(mirror -> !mirror.state().isDetached())
                .toList();
    }

    static LinkStatus withMirrors(LinkStatus link, List<MirrorStatus> mirrors) {
        return new LinkStatus(
                link.name(),
                link.spec(),
                link.sourceClusterId(),
                link.state(),
                link.lag(),
                link.progress(),
                link.troubles(),
                mirrors);
    }
}
