package io.millrace.metadata.rights;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.TopicCommand.AddDeadLetterSources;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.command.TopicCommand.ReportScannedDeadLetters;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// The metadata of a cluster with access control, which changes only by commands to its controller. ACLs and
/// questions are texts such as `acme read topic acme.*`.
final class ClusterWithAcls {

    private static final CreationDefaults DEFAULTS = new CreationDefaults(1, 1);

    private final Controller controller = new Controller(new KafkaConfigSchema());
    private final AccessRules rules;
    private ClusterImage image = ClusterImage.EMPTY;
    private long lastId;

    /// @param isOpen the value of `allow.everyone.if.no.acl.found`
    ClusterWithAcls(boolean isOpen) {
        rules = new AccessRules(Set.of("User:admin", "Group:admins"), isOpen);
        execute(new CreateCluster("c"));
        execute(new RegisterNode(1, Uuid.ONE_UUID, Uuid.ONE_UUID, "", List.of(), true));
        execute(new ActivateNode(1, Uuid.ONE_UUID));
    }

    ClusterImage image() {
        return image;
    }

    /// Continues with the image from a snapshot, so that snapshots are tested too.
    ControllerResponse execute(ControllerCommand command) {
        var result = controller.decide(image, command, 0);
        var changed = image.after(result.records(), image.index() + 1);
        var snapshot = ByteBuffer.wrap(MetadataRecordCodec.encode(changed.records()));
        image = ClusterImage.EMPTY.after(MetadataRecordCodec.decode(snapshot), changed.index());
        return result.response();
    }

    private NewTopic newTopic(String name, ConfigEntry... settings) {
        return new NewTopic(name, new Uuid(1, ++lastId), -1, -1, List.of(), List.of(settings));
    }

    private static CreateTopics creation(NewTopic topic) {
        return new CreateTopics(List.of(topic), DEFAULTS, 0, false);
    }

    private CreateTopics deadLetterTopic(String name) {
        return creation(newTopic(name, new ConfigEntry(TopicSettings.DEAD_LETTER_QUEUE.name(), "true")));
    }

    ClusterWithAcls create(String... topics) {
        for (var name : topics) execute(creation(newTopic(name)));
        return this;
    }

    ClusterWithAcls delete(String topic) {
        execute(new DeleteTopics(List.of(new TopicRef.ByName(topic))));
        return this;
    }

    /// @param creator `admin` is not noted, as by a broker
    ClusterWithAcls view(String name, String source, String creator) {
        var view = newTopic(name, new ConfigEntry("view.source", source), new ConfigEntry("view.filter", "EXISTS a"));
        execute(creation(creator.equals("admin") ? view : view.withCreator(new Client("User:" + creator, ""))));
        assertTrue(image.view(name).isPresent(), name);
        return this;
    }

    /// What a node does before it writes a dead letter.
    ClusterWithAcls reject(String group, String consumed, String deadLetters) {
        var sources =
                DeadLetterSource.of(image, group, image.readableTopic(consumed).orElseThrow());
        var response = execute(new AddDeadLetterSources(deadLetters, sources, deadLetterTopic(deadLetters)));
        assertEquals(new ControllerResponse.Done(), response);
        return this;
    }

    /// A dead-letter topic of an older release, whose headers name these topics.
    ClusterWithAcls inherit(String deadLetters, String... claimed) {
        execute(deadLetterTopic(deadLetters));
        execute(new ReportScannedDeadLetters(
                image.topic(deadLetters).orElseThrow().id(), 0, List.of(claimed)));
        return this;
    }

    ClusterWithAcls tenant(String name) {
        return allow("%s all topic %1$s.*".formatted(name)).allow("%s all group %1$s.*".formatted(name));
    }

    ClusterWithAcls allow(String right) {
        execute(new CreateAcls(List.of(new NewAcl(new Uuid(2, ++lastId), acl(right, Acl.Permission.ALLOW)))));
        return this;
    }

    ClusterWithAcls deny(String right) {
        execute(new CreateAcls(List.of(new NewAcl(new Uuid(2, ++lastId), acl(right, Acl.Permission.DENY)))));
        return this;
    }

    /// Removes the ACLs that allow or deny this.
    ClusterWithAcls remove(String right) {
        var removed = Set.of(acl(right, Acl.Permission.ALLOW), acl(right, Acl.Permission.DENY));
        var records = new ArrayList<MetadataRecord>();
        image.accessControl().acls().byId().forEach((id, acl) -> {
            if (removed.contains(acl)) records.add(new AclRemoved(id));
        });
        image = image.after(records, image.index() + 1);
        return this;
    }

    boolean allows(String right, String... groups) {
        var asked = acl(right, Acl.Permission.ALLOW);
        return new EffectiveRights(rules, image, new Client(asked.principal(), "10.0.0.7", Set.of(groups)))
                .decide(
                        asked.operation(),
                        asked.resources().type(),
                        asked.resources().name())
                .isAllowed();
    }

    boolean mayRedrive(String deadLetters, String source) {
        return RedriveRights.obstacle(rules, image, deadLetters, source).isEmpty();
    }

    private static Acl acl(String text, Acl.Permission permission) {
        var words = text.split(" ", -1);
        var type = ResourceType.valueOf(words[2].toUpperCase(Locale.ROOT));
        var name = words[3];
        var pattern = name.length() > 1 && name.endsWith("*")
                ? ResourcePattern.startingWith(type, name.substring(0, name.length() - 1))
                : ResourcePattern.of(type, name);
        var host = words.length > 4 ? words[4] : Acl.ANY_HOST;
        var principal = words[0].startsWith(Client.GROUP_PREFIX) ? words[0] : "User:" + words[0];
        return new Acl(pattern, principal, host, Operation.valueOf(words[1].toUpperCase(Locale.ROOT)), permission);
    }
}
