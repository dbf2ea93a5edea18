package io.millrace.metadata.controller;

import io.millrace.metadata.command.StoreCommand.FollowUsers;
import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AccessControlSet;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.UserFollowed;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AclFilter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Keeps deleted users out of a cluster that began with older metadata than the newest backup: a read-only cluster, a
/// recovered quorum, or a restore to an earlier time.
///
/// A user of the older metadata that the newer backup lacks was deleted. It is deleted here too, with its
/// delegation tokens and the ACLs that allow it something. Another password may be that of a new user with the
/// same name, so it replaces the old password, and ends the tokens and the permissions that the newer backup
/// lacks. Only a read-only cluster keeps these permissions, since it has its own.
///
/// Invariant: users that were created here, or have got a password here, are not followed and never change.
public final class FollowedUsers {

    private static final int USERS_PER_COMMAND = 100;

    private FollowedUsers() {}

    /// The metadata of an earlier backup without the users that `newest` has lost since, and with its access control
    /// if the feature level of `earlier` can record that.
    public static ClusterImage update(ClusterImage earlier, ClusterImage newest) {
        var records = new ArrayList<MetadataRecord>();
        for (var user : names(earlier)) records.addAll(changes(earlier, user, newest.accessControl(), true));
        if (canFollow(earlier)) records.addAll(closing(earlier, newest));
        // a token may belong to one deleted user, and have been created by another
        return earlier.after(records.stream().distinct().toList(), earlier.index());
    }

    /// The records after which all users of `image` are followed.
    static List<MetadataRecord> begin(ClusterImage image) {
        if (!canFollow(image)) return List.of();
        return names(image).stream().<MetadataRecord>map(UserFollowed::new).toList();
    }

    /// The commands after which the followed users of `image` are as in `backup`; empty if nothing differs. A
    /// recovered quorum also gets the access control of the backup. A read-only cluster has its own.
    public static List<FollowUsers> commands(ClusterImage image, ClusterImage backup) {
        if (!canFollow(image)) return List.of();
        var commands = new ArrayList<FollowUsers>();
        var closing = image.remoteLogs().isRecovering() ? closing(image, backup) : List.<MetadataRecord>of();
        if (!closing.isEmpty()) commands.add(new FollowUsers(List.of(), closing));
        names(image).stream()
                .filter(user -> !follow(image, user, backup.accessControl()).isEmpty())
                .gather(Gatherers.windowFixed(USERS_PER_COMMAND))
                .forEach(users -> commands.add(new FollowUsers(
                        users,
                        users.stream()
                                .flatMap(user -> recordsOf(
                                        backup.accessControl(),
                                        user,
                                        image.remoteLogs().isRecovering()))
                                .toList())));
        return commands;
    }

    /// @param source has the records of a [FollowUsers]
    static List<MetadataRecord> decide(ClusterImage image, List<String> users, ClusterImage source) {
        if (!canFollow(image)) return List.of();
        var records = new ArrayList<>(closing(image, source));
        for (var user : users) records.addAll(follow(image, user, source.accessControl()));
        return records.stream().distinct().toList();
    }

    /// The salt of a password is random, so an equal password was copied from the source. That finds the users of a
    /// read-only cluster that an older release has started.
    private static List<MetadataRecord> follow(ClusterImage image, String user, AccessControlImage source) {
        var records = changes(image, user, source, image.remoteLogs().isRecovering());
        boolean remains = !source.passwordsOfUser(user).isEmpty();
        if (!image.accessControl().followedUsers().containsKey(user))
            return records.isEmpty() && remains ? List.of(new UserFollowed(user)) : List.of();
        if (!records.isEmpty() && remains) records.add(new UserFollowed(user));
        return records;
    }

    private static List<MetadataRecord> changes(
            ClusterImage image, String user, AccessControlImage source, boolean followsAcls) {
        var own = image.accessControl();
        var records = new ArrayList<MetadataRecord>();
        var wanted = passwords(source, user);
        if (wanted.equals(passwords(own, user))) return records;
        records.addAll(wanted);
        for (var password : own.passwordsOfUser(user))
            if (!source.scramCredentials().containsKey(password)) records.add(new ScramUnset(password));
        var principal = ScramUser.PRINCIPAL_PREFIX + user;
        records.addAll(DelegationTokenRules.revoke(image, Set.of(principal)));
        if (!wanted.isEmpty() && !followsAcls) return records;
        var kept = wanted.isEmpty() ? Set.<Acl>of() : new HashSet<>(permissions(source, user));
        for (var acl : permissions(own, user))
            if (!kept.contains(acl)) for (var id : own.acls().idsOf(acl)) records.add(new AclRemoved(id));
        return records;
    }

    private static List<Acl> permissions(AccessControlImage access, String user) {
        var principal = ScramUser.PRINCIPAL_PREFIX + user;
        var filter = new AclFilter(null, null, AclFilter.Names.ANY, principal, null, null, null);
        return access.acls().selectedBy(filter).stream().filter(Acl::isAllowing).toList();
    }

    /// What a [FollowUsers] has of a user of the backup.
    private static Stream<MetadataRecord> recordsOf(AccessControlImage backup, String user, boolean withAcls) {
        var acls = (withAcls ? permissions(backup, user) : List.<Acl>of())
                .stream().flatMap(acl -> backup.acls().idsOf(acl).stream().map(id -> new AclAdded(id, acl)));
        return Stream.concat(passwords(backup, user).stream(), acls);
    }

    private static List<MetadataRecord> passwords(AccessControlImage access, String user) {
        return access.passwordsOfUser(user).stream()
                .<MetadataRecord>map(key -> new ScramSet(
                        key, Objects.requireNonNull(access.scramCredentials().get(key))))
                .toList();
    }

    private static List<MetadataRecord> closing(ClusterImage image, ClusterImage source) {
        var mode = source.accessControl().mode();
        return mode.isEnforced() && !image.accessControl().mode().isEnforced()
                ? List.of(new AccessControlSet(mode))
                : List.of();
    }

    /// The names of the users with a password, in their order.
    public static List<String> names(ClusterImage image) {
        return image.accessControl().scramCredentials().keySet().stream()
                .map(ScramUser::name)
                .distinct()
                .toList();
    }

    private static boolean canFollow(ClusterImage image) {
        return image.level().includes(ClusterLevel.RECORDED_ACCESS);
    }
}
