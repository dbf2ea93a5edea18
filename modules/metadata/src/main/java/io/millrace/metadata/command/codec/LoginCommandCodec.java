package io.millrace.metadata.command.codec;

import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.command.LoginCommand;
import io.millrace.metadata.command.LoginCommand.AddOwnerGroups;
import io.millrace.metadata.command.LoginCommand.CreateTokenWithGroups;
import io.millrace.metadata.command.LoginCommand.RevokeSession;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;

/// The fields of a [LoginCommand], for [ControllerCommandCodec].
final class LoginCommandCodec {

    private LoginCommandCodec() {}

    /// Returns the command's type id.
    static int write(LoginCommand command, FieldWriter out) {
        return switch (command) {
            case CreateTokenWithGroups(var token, var groups, var session) -> {
                write(token, out);
                out.list(groups, out::text);
                out.optional(session, out::uuid);
                yield 89;
            }
            case AddOwnerGroups(var owner, var groups) -> {
                out.text(owner);
                out.list(groups, out::text);
                yield 90;
            }
            case RevokeSession(var id, long periodMs) -> {
                out.uuid(id);
                out.number(periodMs);
                yield 91;
            }
        };
    }

    static void write(CreateDelegationToken token, FieldWriter out) {
        out.uuid(token.id());
        out.text(token.client());
        out.flag(token.isStoredUser());
        out.text(token.owner());
        out.list(token.renewers(), out::text);
        out.number(token.lifetime().maxMs());
        out.number(token.lifetime().initialMs());
    }

    static LoginCommand read(int type, FieldReader in) {
        return switch (type) {
            case 89 -> new CreateTokenWithGroups(token(in), in.list(in::text), in.optional(in::uuid));
            case 90 -> new AddOwnerGroups(in.text(), in.list(in::text));
            case 91 -> new RevokeSession(in.uuid(), in.longNumber());
            default -> throw new IllegalArgumentException("not a login command: " + type);
        };
    }

    static CreateDelegationToken token(FieldReader in) {
        return new CreateDelegationToken(
                in.uuid(),
                in.text(),
                in.flag(),
                in.text(),
                in.list(in::text),
                new TokenLifetime(in.longNumber(), in.longNumber()));
    }
}
