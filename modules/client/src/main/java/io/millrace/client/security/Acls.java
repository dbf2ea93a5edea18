package io.millrace.client.security;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.BatchStep;
import io.millrace.client.plan.Permission;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.wire.LastAdministratorField;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.resource.PatternType;

/// Reads, creates and deletes ACLs.
public final class Acls {

    static final List<Permission> ALTER_CLUSTER = List.of(Permission.onCluster(Operation.ALTER));

    private static final String SUBJECT = "the ACLs";

    private static final Comparator<Acl> ORDER = Comparator.comparing(Acl::principal)
            .thenComparing(acl -> acl.resources().type())
            .thenComparing(acl -> acl.resources().name())
            .thenComparing(Acl::operation)
            .thenComparing(Acl::host)
            .thenComparing(Acl::permission);

    private Acls() {}

    /// @param mayLockOut whether the ACLs may deny the last administrator its permissions
    public record Create(List<Acl> acls, boolean mayLockOut) implements BatchStep {

        @Override
        public List<String> descriptions() {
            return BatchStep.lines("add ACL: ", acls);
        }

        @Override
        public List<Permission> permissions() {
            return ALTER_CLUSTER;
        }

        @Override
        public void validate(RequestSender kafka) throws IOException, InterruptedException {
            var response = kafka.send(Call.of(filterFor(acls.getFirst())));
            if (response.errorCode() == Errors.SECURITY_DISABLED.code())
                ClientException.check(response.errorCode(), response.errorMessage(), SUBJECT);
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var request = new CreateAclsRequestData();
            for (var acl : acls) request.creations().add(CreateAclsRequest.aclCreation(binding(acl)));
            if (mayLockOut) LastAdministratorField.add(request);
            for (var result : kafka.send(Call.of(request)).results())
                ClientException.check(result.errorCode(), result.errorMessage(), SUBJECT);
        }
    }

    /// @param mayLockOut whether the last administrator may lose its permissions
    public record Delete(List<Acl> acls, boolean mayLockOut) implements BatchStep {

        @Override
        public List<String> descriptions() {
            return BatchStep.lines("delete ACL: ", acls);
        }

        @Override
        public List<Permission> permissions() {
            return ALTER_CLUSTER;
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var request = new DeleteAclsRequestData();
            for (var acl : acls)
                request.filters()
                        .add(DeleteAclsRequest.deleteAclsFilter(binding(acl).toFilter()));
            if (mayLockOut) LastAdministratorField.add(request);
            for (var result : kafka.send(Call.of(request)).filterResults()) {
                ClientException.check(result.errorCode(), result.errorMessage(), SUBJECT);
                for (var acl : result.matchingAcls())
                    ClientException.check(acl.errorCode(), acl.errorMessage(), SUBJECT);
            }
        }
    }

    /// All ACLs of the cluster, sorted by user and resource.
    public static List<Acl> read(RequestSender kafka) throws IOException, InterruptedException {
        return read(kafka, filterForAll());
    }

    /// Whether the cluster has exactly this ACL.
    public static boolean exists(RequestSender kafka, Acl acl) throws IOException, InterruptedException {
        return read(kafka, filterFor(acl)).contains(acl);
    }

    private static DescribeAclsRequestData filterForAll() {
        return new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data();
    }

    private static List<Acl> read(RequestSender kafka, DescribeAclsRequestData filter)
            throws IOException, InterruptedException {
        var response = kafka.send(Call.of(filter));
        ClientException.check(response.errorCode(), response.errorMessage(), SUBJECT);
        var acls = new ArrayList<Acl>();
        for (var found : response.resources()) {
            var resources = new ResourcePattern(
                    ResourceType.of(found.resourceType()).orElseThrow(),
                    found.resourceName(),
                    found.patternType() == PatternType.PREFIXED.code());
            for (var acl : found.acls())
                acls.add(new Acl(
                        resources,
                        acl.principal(),
                        acl.host(),
                        Operation.of(acl.operation()).orElseThrow(),
                        Acl.Permission.of(acl.permissionType()).orElseThrow()));
        }
        acls.sort(ORDER);
        return acls;
    }

    /// All ACLs; none if the cluster has no access control.
    public static List<Acl> readIfEnabled(RequestSender kafka) throws IOException, InterruptedException {
        return readIfEnabled(kafka, filterForAll());
    }

    /// The same for one principal, such as `User:anna`.
    public static List<Acl> readIfEnabled(RequestSender kafka, String principal)
            throws IOException, InterruptedException {
        return readIfEnabled(kafka, filterForAll().setPrincipalFilter(principal));
    }

    private static List<Acl> readIfEnabled(RequestSender kafka, DescribeAclsRequestData filter)
            throws IOException, InterruptedException {
        try {
            return read(kafka, filter);
        } catch (ClientException e) {
            if (e.is(Errors.SECURITY_DISABLED)) return List.of();
            throw e;
        }
    }

    /// The request for exactly this ACL.
    public static DescribeAclsRequestData filterFor(Acl acl) {
        return new DescribeAclsRequest.Builder(binding(acl).toFilter()).build().data();
    }

    /// An IP address as nodes spell it; empty if the text is none.
    public static Optional<String> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text).getHostAddress());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// `User:billing` for `billing`.
    public static String principal(String user) {
        return user.indexOf(':') > 0 ? user : "User:" + user;
    }

    private static AclBinding binding(Acl acl) {
        var resources = acl.resources();
        return new AclBinding(
                new org.apache.kafka.common.resource.ResourcePattern(
                        org.apache.kafka.common.resource.ResourceType.fromCode(
                                resources.type().code()),
                        resources.name(),
                        resources.isPrefix() ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        acl.principal(),
                        acl.host(),
                        AclOperation.fromCode(acl.operation().code()),
                        AclPermissionType.fromCode(acl.permission().code())));
    }
}
