package io.millrace.metadata.command;

import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AclFilter;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A request to the controller that concerns what users may do: credentials, quotas, ACLs and delegation tokens.
public sealed interface AccessCommand extends ControllerCommand {

    /// Sets or deletes SCRAM credentials, at most one of each user. Response: [ControllerResponse.ScramAltered],
    /// one item per user.
    record AlterScramCredentials(List<ScramChange> changes) implements AccessCommand {

        public AlterScramCredentials {
            changes = List.copyOf(changes);
        }
    }

    /// @param credential null deletes it
    record ScramChange(ScramUser user, @Nullable ScramCredential credential) {}

    /// Sets or removes quotas. Response: [ControllerResponse.QuotasAltered], one item per entity.
    record AlterQuotas(List<QuotaChange> changes, boolean validateOnly) implements AccessCommand {

        public AlterQuotas {
            changes = List.copyOf(changes);
        }
    }

    /// The new limits of an entity. The others stay.
    record QuotaChange(QuotaEntity entity, List<QuotaEdit> edits) {

        public QuotaChange {
            edits = List.copyOf(edits);
        }
    }

    /// @param name  Kafka's name of the limit, such as `producer_byte_rate`
    /// @param limit null removes it
    record QuotaEdit(String name, @Nullable Double limit) {}

    /// Names the topic prefixes whose topics take more than their disk quota, all of them. Only the node of the
    /// controller measures that, and sends the command. Response: [ControllerResponse.Done].
    record SetExceededDiskQuotas(List<String> prefixes) implements AccessCommand {

        public SetExceededDiskQuotas {
            prefixes = List.copyOf(prefixes);
        }
    }

    /// Moves access control on to a later stage; changes nothing if the cluster is that far already. Response:
    /// [ControllerResponse.Done].
    record SetAccessControl(AccessControlMode mode) implements AccessCommand {}

    /// Adds ACLs; one that exists already is not added again. Response: [ControllerResponse.Done].
    record CreateAcls(List<NewAcl> acls) implements AccessCommand {

        public CreateAcls {
            acls = List.copyOf(acls);
        }
    }

    /// @param id a new random id
    record NewAcl(Uuid id, Acl acl) {}

    /// Deletes the ACLs that any of the filters selects. Response: [ControllerResponse.AclsDeleted], one item per
    /// filter.
    record DeleteAcls(List<AclFilter> filters) implements AccessCommand {

        public DeleteAcls {
            filters = List.copyOf(filters);
        }
    }

    /// Creates a delegation token. Response: [ControllerResponse.DelegationTokenChanged].
    ///
    /// @param id           a new random id
    /// @param client       the principal that asks for it, such as `User:ann`
    /// @param isStoredUser whether the client has a password in the metadata; then it may have been deleted since
    /// @param owner        as whom programs log in with the token
    /// @param lifetime     how long it is valid
    record CreateDelegationToken(
            Uuid id, String client, boolean isStoredUser, String owner, List<String> renewers, TokenLifetime lifetime)
            implements AccessCommand {

        public CreateDelegationToken {
            renewers = List.copyOf(renewers);
        }
    }

    /// @param maxMs     after what time the token cannot be renewed any more
    /// @param initialMs after what time it expires, unless it is renewed
    record TokenLifetime(long maxMs, long initialMs) {}

    /// Renews a delegation token, as far as its maximum lifetime allows. Response:
    /// [ControllerResponse.DelegationTokenChanged].
    ///
    /// @param client   the principal that asks for it
    /// @param periodMs for how long it is valid from now on
    record RenewDelegationToken(Uuid id, String client, long periodMs) implements AccessCommand {}

    /// Lets a delegation token expire at another time. Response: [ControllerResponse.DelegationTokenChanged].
    ///
    /// @param client   the principal that asks for it
    /// @param periodMs for how long it is still valid; if it is negative, the token is deleted
    record ExpireDelegationToken(Uuid id, String client, long periodMs) implements AccessCommand {}

    /// Deletes the delegation tokens that have expired. Response: [ControllerResponse.Done].
    record DeleteExpiredTokens() implements AccessCommand {}
}
