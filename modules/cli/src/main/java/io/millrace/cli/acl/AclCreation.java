package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.LastAdministratorOption;
import io.millrace.cli.query.NodeAccessSettings;
import io.millrace.cli.query.UnknownNames;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.json.Json;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;

/// Adds the ACLs of `acl allow` and `acl deny`.
final class AclCreation {

    private static final String USER = "User:";

    private AclCreation() {}

    /// @param undo        the command that removes the ACLs
    /// @param isConfirmed whether the ACLs may deny the last administrator its rights
    static int run(AdminCommand command, Admin admin, List<Acl> acls, String undo, boolean isConfirmed)
            throws Exception {
        if (isConfirmed) createConfirmed(admin, acls);
        else
            AdminCommand.await(
                    admin.createAcls(acls.stream().map(AclBindings::of).toList())
                            .all());
        var warnings = new ArrayList<>(unknownNames(admin, acls, undo));
        try {
            var warning = warning(NodeAccessSettings.read(admin));
            if (!warning.isEmpty()) warnings.add(warning);
        } catch (AuthorizationException _) {
            // who may add ACLs need not have the right to read settings; the ACLs are added
        }
        if (command.json)
            command.print(Json.object(
                    "created", acls.stream().map(AclBindings::toJson).toList(), "warnings", warnings));
        else acls.forEach(acl -> command.out().println(acl.toString()));
        warnings.forEach(warning -> command.noteWithCommand("warning: " + warning));
        return ExitCode.OK;
    }

    private static void createConfirmed(Admin admin, List<Acl> acls) throws Exception {
        var request = new CreateAclsRequest.Builder(new CreateAclsRequestData()
                        .setCreations(acls.stream()
                                .map(acl -> CreateAclsRequest.aclCreation(AclBindings.of(acl)))
                                .toList()))
                .build();
        var response = (CreateAclsResponse) LastAdministratorOption.send(admin, request);
        for (var result : response.results()) {
            var code = Errors.forCode(result.errorCode());
            if (code != Errors.NONE) throw code.exception(result.errorMessage());
        }
    }

    /// Warnings about users, topics and groups that do not exist.
    ///
    /// @param undo the command that removes the ACLs; empty if none were added
    static Set<String> unknownNames(Admin admin, List<Acl> acls, String undo) throws Exception {
        var warnings = new LinkedHashSet<String>();
        for (var user : acls.stream().map(Acl::principal).distinct().toList())
            if (user.startsWith(USER))
                UnknownNames.user(admin, user.substring(USER.length()), undo).ifPresent(warnings::add);
        for (var resources : acls.stream().map(Acl::resources).distinct().toList()) {
            if (resources.isPrefix()) continue;
            if (resources.type() == ResourceType.TOPIC)
                UnknownNames.topic(admin, resources.name(), undo).ifPresent(warnings::add);
            if (resources.type() == ResourceType.GROUP)
                UnknownNames.group(admin, resources.name(), undo).ifPresent(warnings::add);
        }
        return warnings;
    }

    /// Names the nodes that do not enforce ACLs; empty if there are none.
    static String warning(SortedMap<Integer, ConfigValues> settings) {
        var open = settings.entrySet().stream()
                .filter(node -> AccessSettings.rules(node.getValue()) == null)
                .map(node -> node.getKey().toString())
                .toList();
        return open.isEmpty()
                ? ""
                : "every client may do everything on these nodes: %s; restart them with authorizer.class.name"
                        .formatted(String.join(", ", open));
    }
}
