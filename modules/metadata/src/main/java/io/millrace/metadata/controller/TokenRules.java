package io.millrace.metadata.controller;

import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.TokenCommand;
import io.millrace.metadata.command.TokenCommand.AnnounceToken;
import io.millrace.metadata.command.TokenCommand.ResealedLink;
import io.millrace.metadata.command.TokenCommand.SwitchToken;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.TokenIdsSet;
import io.millrace.metadata.image.TokenIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Decides a [TokenCommand].
final class TokenRules {

    private TokenRules() {}

    static ControllerResult decide(ClusterImage image, TokenCommand command) {
        if (!image.level().includes(ClusterLevel.REPLACEABLE_TOKEN))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    "The upgrade of the cluster is not complete: type 'millrace cluster upgrade' first.");
        return switch (command) {
            case AnnounceToken announcement -> announce(image.properties().tokenIds(), announcement);
            case SwitchToken change -> switchToken(image, change);
        };
    }

    private static ControllerResult announce(TokenIds ids, AnnounceToken command) {
        boolean isAnnounced = ids.next().equals(command.id());
        if (!isAnnounced && !ids.next().equals(command.abandoned())) return refuseOtherReplacement();
        var recipients = new TreeSet<>(command.recipients());
        if (isAnnounced) recipients.addAll(ids.recipients());
        var changed = new TokenIds(ids.current(), command.id(), List.copyOf(recipients));
        return new ControllerResult(changed.equals(ids) ? List.of() : List.of(new TokenIdsSet(changed)), new Done());
    }

    /// Invariant: every node of the cluster has a token before the cluster switches to it.
    private static ControllerResult switchToken(ClusterImage image, SwitchToken command) {
        var ids = image.properties().tokenIds();
        if (ids.current().equals(command.id())) return ControllerResult.responseOnly(new Done());
        if (!ids.next().equals(command.id())) return refuseOtherReplacement();
        for (var node : image.nodes())
            if (!command.nodes().contains(node.id()))
                return ControllerResult.refused(
                        Errors.INVALID_REQUEST,
                        "Node %d has joined meanwhile, and lacks the token.".formatted(node.id()));
        var records = new ArrayList<MetadataRecord>();
        records.add(new TokenIdsSet(new TokenIds(command.id(), Uuid.ZERO_UUID, ids.recipients())));
        for (var link : command.links()) reseal(image, link).ifPresent(records::add);
        if (command.administrator() != null) replacePassword(image, command.administrator(), records);
        for (var token : image.accessControl().delegationTokens().values())
            if (isEnded(token, command)) records.add(new DelegationTokenRemoved(token.id()));
        return new ControllerResult(records, new Done());
    }

    /// A link that has changed meanwhile is encrypted with the announced token already.
    private static Optional<LinkSet> reseal(ClusterImage image, ResealedLink resealed) {
        return image.links()
                .find(resealed.link())
                .filter(link -> link.source().sealedConfig().equals(resealed.before()))
                .map(link -> new LinkSet(
                        link.with(link.spec(), new Link.Source(link.source().clusterId(), resealed.after()))));
    }

    /// Deletes the user and creates it again, because open connections outlast a mere change of the password.
    private static void replacePassword(ClusterImage image, ScramChange change, List<MetadataRecord> records) {
        var passwords = image.accessControl().passwordsOfUser(change.user().name());
        if (passwords.isEmpty() || change.credential() == null) return;
        for (var password : passwords) records.add(new ScramUnset(password));
        records.add(new ScramSet(change.user(), change.credential()));
    }

    private static boolean isEnded(DelegationToken token, SwitchToken command) {
        var administrator = command.administrator();
        if (administrator != null
                && List.of(token.owner(), token.requester())
                        .contains(administrator.user().principal())) return true;
        return command.derivesDelegationTokens() && !TokenIds.isMarked(token.id(), command.id());
    }

    private static ControllerResult refuseOtherReplacement() {
        return ControllerResult.refused(Errors.INVALID_REQUEST, "Somebody else has begun to replace the token.");
    }
}
