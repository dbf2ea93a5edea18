package io.millrace.metadata.command.codec;

import io.millrace.metadata.command.TokenCommand;
import io.millrace.metadata.command.TokenCommand.AnnounceToken;
import io.millrace.metadata.command.TokenCommand.ResealedLink;
import io.millrace.metadata.command.TokenCommand.SwitchToken;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;

/// The fields of a [TokenCommand], for [ControllerCommandCodec].
final class TokenCommandCodec {

    private TokenCommandCodec() {}

    /// Returns the command's type id.
    static int write(TokenCommand command, FieldWriter out) {
        return switch (command) {
            case AnnounceToken(var id, var abandoned, var recipients) -> {
                out.uuid(id);
                out.uuid(abandoned);
                out.list(recipients, node -> out.number(node));
                yield 98;
            }
            case SwitchToken(var id, var nodes, var links, var administrator, boolean derivesDelegationTokens) -> {
                out.uuid(id);
                out.list(nodes, node -> out.number(node));
                out.list(links, link -> {
                    out.uuid(link.link());
                    out.text(link.before());
                    out.text(link.after());
                });
                out.optional(administrator, change -> CommandValueCodecs.write(change, out));
                out.flag(derivesDelegationTokens);
                yield 99;
            }
        };
    }

    static SwitchToken switchToken(FieldReader in) {
        return new SwitchToken(
                in.uuid(),
                in.list(in::number),
                in.list(() -> new ResealedLink(in.uuid(), in.text(), in.text())),
                in.optional(() -> CommandValueCodecs.scramChange(in)),
                in.flag());
    }
}
