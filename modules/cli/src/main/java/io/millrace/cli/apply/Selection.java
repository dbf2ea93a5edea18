package io.millrace.cli.apply;

import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Which objects `export` writes.
///
/// @param owner null for the objects of all owners, and those without an owner
/// @param notes tells the user what is left out
record Selection(
        Map<OwnedObject, Ownership> owners, @Nullable String owner, Consumer<String> notes) {

    boolean includes(OwnedObject object) {
        var ownership = owners.get(object);
        return owner == null || (ownership != null && ownership.owner().equals(owner));
    }

    /// The settings of an included object. An owner's export has only the settings that the owner has set.
    <V> Map<String, V> settings(OwnedObject object, Map<String, V> all) {
        var ownership = owners.get(object);
        var selected = new TreeMap<String, V>();
        all.forEach((name, value) -> {
            if (owner == null || ownership == null || ownership.settings().contains(name)) selected.put(name, value);
            else leaveOut(name + " of " + object, owner + " has not set it");
        });
        return selected;
    }

    /// The included topics and views, without those that belong to a tool.
    List<String> topics(ExistingTopics existing) throws IOException, InterruptedException {
        var names = new ArrayList<String>();
        for (var name : existing.names()) {
            var topic = OwnedObject.topic(name);
            if (includes(topic))
                existing.whyUnmanaged(name, owners.containsKey(topic))
                        .ifPresentOrElse(reason -> leaveOut(topic.toString(), reason), () -> names.add(name));
        }
        return names;
    }

    void leaveOut(String what, String reason) {
        notes.accept("left out %s: %s".formatted(what, reason));
    }
}
