package io.millrace.broker.security;

import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.metadata.rights.EffectiveRights;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessDecision.Derived;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.AccessQuestionOperation;
import io.millrace.wire.operation.Reply;
import org.apache.kafka.common.protocol.Errors;

/// Tells `millrace acl check` what only a node knows: the permissions that are derived from the permissions for
/// other resources.
public record AccessQuestionHandler(AccessPolicy policy) {

    public Promise<Reply<Derived>> answer(RequestContext context, AccessQuestionOperation.Question question) {
        var rules = policy.rules(context.image());
        if (rules == null) return Promise.completed(Reply.refused(Errors.SECURITY_DISABLED, AclHandlers.NO_AUTHORIZER));
        var decision = new EffectiveRights(rules, context.image(), question.client())
                .decide(question.operation(), question.type(), question.name());
        return Promise.completed(decision instanceof Derived derived ? Reply.of(derived) : Reply.none());
    }
}
