package io.millrace.cli.acl;

import static io.millrace.wire.operation.AccessQuestionOperation.ACCESS_QUESTION;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.NodeAccessSettings;
import io.millrace.client.Call;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.security.Acls;
import io.millrace.config.AccessSettings;
import io.millrace.json.Json;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessDecision.ByAcl;
import io.millrace.model.access.AccessDecision.Derived;
import io.millrace.model.access.AccessDecision.NoAclForResource;
import io.millrace.model.access.AccessDecision.NoMatchingAcl;
import io.millrace.model.access.AccessDecision.SuperUser;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AclSet;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.wire.operation.AccessQuestionOperation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace acl check USER OPERATION RESOURCE`: whether a user may do something, and which rule decides that.
///
/// It asks the cluster for its ACLs and settings, and decides with the same code as the nodes. Rights that follow
/// from those for other resources, it gets from a node.
@Command(
        name = "check",
        description = "Say whether a user may do something, and why.",
        footer = {
            "",
            "Example: millrace acl check billing read topic orders",
            "The exit code is 0 if the user may do it, and 1 if not.",
            "JSON: {\"allowed\",\"reason\",\"acl\"}, with an ACL as in that of acl allow, or null"
        })
final class AclCheck extends AdminCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "The user, such as billing.")
    private String user = "";

    @Parameters(index = "1", paramLabel = "OPERATION", description = "An operation such as read or write.")
    private String operationName = "";

    @Parameters(index = "2..*", paramLabel = "RESOURCE", description = "Type and name, such as: topic orders.")
    private List<String> resource = new ArrayList<>();

    @Option(names = "--host", paramLabel = "ADDRESS", description = "The address from which the user connects.")
    private String host = "";

    @Option(names = "--member-of", paramLabel = "NAME", description = "A group in the user's token; repeatable.")
    private List<String> memberOf = new ArrayList<>();

    private Operation operation = Operation.ALL;
    private @Nullable ResourcePattern resources;

    @Override
    public void validate() throws CommandException {
        operation = AclArguments.operation(operationName);
        resources = oneResource(resource);
    }

    /// There may be an ACL for some of the resources that a pattern stands for, so it has no single answer.
    static ResourcePattern oneResource(List<String> words) throws CommandException {
        var pattern = AclArguments.pattern(words, "such as: topic orders");
        if (pattern.isPrefix() || pattern.isForAll())
            throw CommandException.usage(
                    "name one %s instead of %s: ACLs may differ for each".formatted(pattern.type(), words.getLast()));
        return pattern;
    }

    @Override
    public int execute() throws Exception {
        var checked = resources;
        if (checked == null) throw new IllegalStateException("the options were not validated");
        var levels = ClusterFeatures.describe(kafka()).clusterLevels();
        if (levels.isPresent() && levels.get().current() < ClusterFeatures.ACCESS_CONTROL_LEVEL) {
            report(true, "there is no access control before: millrace cluster upgrade", null);
            return ExitCode.OK;
        }
        AccessRules rules = null;
        for (var node : NodeAccessSettings.read(kafka()).entrySet()) {
            rules = AccessSettings.rules(node.getValue());
            if (rules != null) continue;
            report(true, "node %d has no access control".formatted(node.getKey()), null);
            return ExitCode.OK;
        }
        if (rules == null) throw new IllegalStateException("the cluster has no nodes");
        var client = new Client(Acls.principal(user), host, groups());
        var byAcls = rules.decide(AclSet.of(Acls.read(kafka())), client, operation, checked.type(), checked.name());
        var decision =
                derived(client, checked).<AccessDecision>map(found -> found).orElse(byAcls);
        report(decision.isAllowed(), reason(decision), decision instanceof ByAcl(var acl) ? acl : null);
        var asked = new Acl(checked, client.principal(), client.host(), operation, Acl.Permission.ALLOW);
        if (!decision.isAllowed())
            AclCreation.unknownNames(kafka(), List.of(asked), "").forEach(this::note);
        return decision.isAllowed() ? ExitCode.OK : ExitCode.FAILED;
    }

    private Set<String> groups() {
        var groups = new LinkedHashSet<String>();
        for (var name : memberOf) groups.add(name.startsWith(Client.GROUP_PREFIX) ? name : Client.GROUP_PREFIX + name);
        return groups;
    }

    private Optional<Derived> derived(Client client, ResourcePattern checked) throws Exception {
        var request = ACCESS_QUESTION.request(
                new AccessQuestionOperation.Question(client, operation, checked.type(), checked.name()));
        var response = kafka().send(Call.of(request));
        Errors.forCode(response.errorCode()).maybeThrow();
        return ACCESS_QUESTION.readResponse(response);
    }

    private void report(boolean isAllowed, String reason, @Nullable Acl acl) {
        if (json) {
            print(Json.object(
                    "allowed", isAllowed, "reason", reason, "acl", acl == null ? null : AclFormat.toJson(acl)));
            return;
        }
        out().println("%s: %s".formatted(isAllowed ? "allowed" : "not allowed", reason));
    }

    private static String reason(AccessDecision decision) {
        return switch (decision) {
            case SuperUser _ -> "the user is one of super.users";
            case ByAcl(var acl) -> acl.toString();
            case Derived derived -> derived.reason();
            case NoMatchingAcl _ -> "no ACL allows it";
            case NoAclForResource(boolean isAllowed) ->
                isAllowed
                        ? "there is no ACL for it, and allow.everyone.if.no.acl.found is set"
                        : "there is no ACL for it";
        };
    }
}
