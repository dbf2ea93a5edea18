package io.millrace.link.check;

import static io.millrace.model.NameText.shellWord;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.link.sync.AclSync;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.Link;
import io.millrace.model.Task;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.Difference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the users who could do more or less here than at the source.
record AccessCheck(LocalCluster cluster, SourceCluster source, Link link, TopicPlan plan, SourceSnapshot snapshot) {

    Task<List<Difference>> run() {
        return AclSync.list(source).then(theirs -> {
            if (theirs.isEmpty()) return Task.of(List.of());
            return BrokerSettings.ofThisNode(cluster).map(settings -> {
                var copied = AclSync.translate(theirs, link.spec(), plan, snapshot, cluster.image());
                return Stream.of(
                                enforcement(ConfigValues.of(settings)),
                                missingAcls(theirs, copied),
                                widenedDenials(theirs, copied),
                                missingUsers(copied))
                        .flatMap(List::stream)
                        .toList();
            });
        });
    }

    private static List<Difference> enforcement(ConfigValues settings) {
        var rules = AccessSettings.rules(settings);
        if (rules == null)
            return List.of(ofAcls(
                    "the source has ACLs, but this cluster enforces none",
                    "`millrace acl enable` turns access control on"));
        return rules.allowsResourcesWithoutAcl()
                ? List.of(ofAcls(
                        "everybody may use what has no ACL here, also where the source's ACLs are not copied",
                        "restart the nodes without allow.everyone.if.no.acl.found, or add these ACLs"))
                : List.of();
    }

    private List<Difference> missingAcls(List<Acl> theirs, List<Acl> copied) {
        var present =
                new HashSet<>(cluster.image().accessControl().acls().byId().values());
        var found = new ArrayList<Difference>();
        if (!link.spec().copiesAcls() && !present.containsAll(copied))
            found.add(ofAcls(
                    "the source has ACLs that this cluster lacks",
                    "`millrace link alter %s --acls` copies them".formatted(link.name())));
        var users = copied.stream().map(Acl::principal).collect(Collectors.toSet());
        var onCluster = theirs.stream()
                .filter(acl -> acl.resources().type() == ResourceType.CLUSTER && users.contains(acl.principal()));
        var secondHand = secondHandDenials(
                snapshot.report().rights().copiedAcls(), link.spec().prefix());
        Stream.concat(onCluster, secondHand)
                .filter(acl -> !present.contains(acl) && !copied.contains(acl))
                .forEach(acl -> found.add(ofAcls(
                        "this ACL is not copied: " + SourceText.excerpt(acl.toString()),
                        "add it with `millrace acl %s`, if it is needed here"
                                .formatted(acl.isAllowing() ? "allow" : "deny"))));
        return found;
    }

    /// Those that the source is copying itself, and that would have the same names here. A prefix renames only topics.
    static Stream<Acl> secondHandDenials(Collection<Acl> copies, String prefix) {
        return copies.stream()
                .filter(acl -> !acl.isAllowing()
                        && (prefix.isEmpty() || acl.resources().type() != ResourceType.TOPIC));
    }

    /// The copy of a denial for a range of addresses also locks out the clients at other addresses.
    static List<Difference> widenedDenials(List<Acl> theirs, List<Acl> copied) {
        var denied = copied.stream()
                .filter(acl -> !acl.isAllowing())
                .map(Acl::principal)
                .collect(Collectors.toSet());
        return theirs.stream()
                .filter(acl -> !acl.isAllowing() && acl.host().contains("/") && denied.contains(acl.principal()))
                .map(acl -> ofAcls(
                        "a copy of this denial holds for all addresses: " + SourceText.excerpt(acl.toString()),
                        "deny single addresses at the source, or block the range in a firewall instead"))
                .toList();
    }

    private List<Difference> missingUsers(List<Acl> copied) {
        var known = new HashSet<>(List.of(Acl.ANYONE, "User:ANONYMOUS"));
        cluster.image().accessControl().scramCredentials().keySet().forEach(user -> known.add(user.principal()));
        return copied.stream()
                .filter(acl -> acl.isAllowing() && !acl.isForUserGroup())
                .map(Acl::principal)
                .filter(known::add)
                .sorted()
                .map(SourceText::excerpt)
                .map(principal -> new Difference(
                        Difference.Kind.USER,
                        principal,
                        "ACLs name %s, who does not exist here".formatted(principal),
                        "`millrace user create %s`, unless that user logs in with a certificate, a token or Kerberos"
                                .formatted(shellWord(principal.replaceFirst("^User:", "")))))
                .toList();
    }

    private static Difference ofAcls(String reason, String remedy) {
        return new Difference(Difference.Kind.ACLS, "", reason, remedy);
    }
}
