package io.millrace.metadata.controller;

import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.DeleteAcls;
import io.millrace.metadata.command.ControllerResponse.AclsDeleted;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.model.access.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides changes of ACLs.
final class AclRules {

    /// Every request is checked against the ACLs, and every node has all of them in memory.
    static final int MAX_ACLS = 100_000;

    private AclRules() {}

    /// Adds all ACLs of the command, or none.
    static ControllerResult create(ClusterImage image, CreateAcls command) {
        if (!image.level().includes(ClusterLevel.USERS)) return refusedByLevel();
        var existing = image.accessControl().acls();
        var requested = new HashSet<Acl>();
        var records = new ArrayList<MetadataRecord>();
        for (var created : command.acls())
            if (requested.add(created.acl()) && existing.idsOf(created.acl()).isEmpty())
                records.add(new AclAdded(created.id(), created.acl()));
        if (existing.byId().size() + records.size() > MAX_ACLS && !records.isEmpty())
            return ControllerResult.refused(
                    Errors.POLICY_VIOLATION,
                    "The cluster would have more than %d ACLs: use prefixes of names to need fewer."
                            .formatted(MAX_ACLS));
        return new ControllerResult(records, new Done());
    }

    static ControllerResult delete(ClusterImage image, DeleteAcls command) {
        if (!image.level().includes(ClusterLevel.USERS)) return refusedByLevel();
        var acls = image.accessControl().acls();
        var byFilter = new ArrayList<List<Acl>>();
        var deleted = new LinkedHashSet<Acl>();
        int selected = 0;
        for (var filter : command.filters()) {
            var found = acls.selectedBy(filter);
            byFilter.add(found);
            deleted.addAll(found);
            selected += found.size();
            if (selected > MAX_ACLS)
                return ControllerResult.refused(
                        Errors.INVALID_REQUEST,
                        "The filters select more than %d ACLs together: send fewer filters.".formatted(MAX_ACLS));
        }
        var records = new ArrayList<MetadataRecord>();
        for (var acl : deleted) for (var id : acls.idsOf(acl)) records.add(new AclRemoved(id));
        return new ControllerResult(records, new AclsDeleted(byFilter));
    }

    /// Invariant: no command turns access control off. ACLs show that the nodes enforce them by their settings, and
    /// such a cluster must not count as being prepared: a node without these settings could then start.
    static ControllerResult setMode(ClusterImage image, AccessControlMode mode) {
        if (!image.level().includes(ClusterLevel.RECORDED_ACCESS))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION,
                    "The upgrade of the cluster is not complete: type 'millrace cluster upgrade' first.");
        var access = image.accessControl();
        if (mode.stage().compareTo(access.mode().stage()) <= 0
                || (!mode.isEnforced() && !access.acls().byId().isEmpty()))
            return ControllerResult.responseOnly(new Done());
        return new ControllerResult(List.of(new MetadataRecord.AccessControlSet(mode)), new Done());
    }

    /// Nodes of an older release would let everybody do everything.
    private static ControllerResult refusedByLevel() {
        return ControllerResult.refused(
                Errors.UNSUPPORTED_VERSION,
                "The nodes of this cluster may run a release without access control: type 'millrace cluster upgrade' "
                        + "first.");
    }
}
