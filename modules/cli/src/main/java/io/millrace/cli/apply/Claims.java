package io.millrace.cli.apply;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Owners;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Plan;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decides which objects the files of a run own, and what they may prune.
///
/// Invariant: a file prunes only objects whose owner is the file's owner. No owner counts as the owner "".
final class Claims {

    private final AppliedFiles files;
    private final List<String> formerOwners;
    private final boolean isSupported;

    /// Before the first change.
    private final Map<OwnedObject, Ownership> owners;

    private final Map<OwnedObject, Entry> declared = new HashMap<>();
    private final List<OwnerChange> pending = new ArrayList<>();
    private final List<String> descriptions = new ArrayList<>();
    private final List<Cost> losses = new ArrayList<>();

    /// @param formerOwners whose objects the files may take
    Claims(AppliedFiles files, List<String> formerOwners, RequestSender kafka)
            throws IOException, InterruptedException {
        var found = Owners.read(kafka);
        this.files = files;
        this.formerOwners = formerOwners;
        this.isSupported = found.isPresent();
        this.owners = found.orElseGet(TreeMap::new);
    }

    /// Claims an object for the owner of an entry. A setting stays the owner's until it is reset, so a later
    /// `--prune` still finds a setting that has left the file.
    ///
    /// @param exists false if the run creates the object
    void declare(Entry entry, OwnedObject object, boolean exists, Collection<String> settings) throws CommandException {
        var owner = files.ownerOf(entry);
        if (owner.isEmpty()) return;
        var first = declared.putIfAbsent(object, entry);
        if (first != null && !files.ownerOf(first).equals(owner))
            throw entry.invalid(
                    "%s is also declared by %s (%s)".formatted(object, files.ownerOf(first), first.place()));
        if (first != null || !isSupported) return;
        requireNoOtherOwner(entry, object);
        var present = owners.get(object);
        var owned = new ArrayList<>(settings);
        if (present != null && present.owner().equals(owner)) owned.addAll(present.settings());
        else if (exists)
            descriptions.add("set the owner of %s to %s%s"
                    .formatted(object, owner, present == null ? "" : ", instead of " + present.owner()));
        var wanted = new Ownership(owner, AppliedFiles.nameOf(entry.file()), owned);
        if (!exists || !wanted.equals(present)) pending.add(new OwnerChange(object, ownerOf(object), wanted));
    }

    private void requireNoOtherOwner(Entry entry, OwnedObject object) throws CommandException {
        var owner = files.ownerOf(entry);
        var present = owners.get(object);
        if (owner.isEmpty()
                || present == null
                || present.owner().equals(owner)
                || formerOwners.contains(present.owner())) return;
        throw CommandException.failed(
                "%s: %s belongs to %s (%s)".formatted(entry.place(), object, present.owner(), present.file()),
                "remove the entry; or, if it is handed over, add: --take-from " + shellWord(present.owner()));
    }

    /// Stores the claims since the last call. Their objects must exist when the plan runs.
    Plan drain() {
        if (!isSupported && files.hasOwners())
            return new Plan(
                    List.of(),
                    List.of("the owner is not stored, and prunes nothing, until you type: millrace cluster upgrade"));
        var plan = pending.isEmpty()
                ? Plan.of()
                : Plan.of(new Owners.Change(List.copyOf(descriptions), List.copyOf(pending)));
        pending.clear();
        descriptions.clear();
        return plan;
    }

    /// Whether an object that no file declares is to be deleted.
    boolean mayPrune(String list, OwnedObject object) {
        return files.has(list, ownerOf(object));
    }

    /// Whether a setting that the object's entry lacks is to be reset.
    boolean mayReset(OwnedObject object, String setting) {
        var present = owners.get(object);
        if (present == null) return !files.hasOwners();
        var entry = declared.get(object);
        return (entry == null ? files.hasOwners() : files.ownerOf(entry).equals(present.owner()))
                && present.settings().contains(setting);
    }

    /// Another file of the owner may still declare what is pruned, so that counts as a loss.
    void onPruned(OwnedObject object) {
        var present = owners.get(object);
        if (present != null && !files.includes(present))
            losses.add(new Cost(
                    Cost.Kind.DECLARATION,
                    object.toString(),
                    "it is from %s, which this run lacks; apply all files of %s together"
                            .formatted(present.file(), present.owner()),
                    null));
    }

    List<Cost> losses() {
        return losses;
    }

    /// Empty for none.
    String ownerOf(OwnedObject object) {
        var present = owners.get(object);
        return present == null ? "" : present.owner();
    }
}
