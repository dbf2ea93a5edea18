package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.CoordinatorSettings;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.DelegationTokenSettings;
import io.millrace.config.DemotionSettings;
import io.millrace.config.GroupSettingRanges;
import io.millrace.config.GroupSettings;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.OidcSettings;
import io.millrace.config.OutageSettings;
import io.millrace.config.PeerSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.ShareGroupSettings;
import io.millrace.config.StreamsGroupSettings;
import io.millrace.config.TelemetrySettings;
import io.millrace.config.TlsSettings;
import io.millrace.config.TopicDefaults;
import io.millrace.config.TopicSettings;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every documented setting is read somewhere. A setting that is only defined, validated and described would have
/// no effect, and nobody would notice.
@Tag("checks")
class SettingReadersTest {

    private static final String CONFIG = "io/millrace/config/";

    /// These refer to settings in order to describe them.
    private static final Set<String> NOT_READERS = Set.of(
            CONFIG + "DerivedDefaults",
            CONFIG + "SettingRegistry",
            CONFIG + "SettingConflicts",
            "io/millrace/request/EffectiveConfig");

    private static final List<Class<?>> DEFINITIONS = List.of(
            ServerSettings.class,
            DemotionSettings.class,
            OutageSettings.class,
            PeerSettings.class,
            SaslSettings.class,
            AccessSettings.class,
            OidcSettings.class,
            CoordinatorSettings.class,
            ShareGroupSettings.class,
            StreamsGroupSettings.class,
            DeadLetterSettings.class,
            DelegationTokenSettings.class,
            ObjectStoreSettings.class,
            TelemetrySettings.class,
            TopicSettings.class,
            GroupSettings.class);

    @Test
    void everyDocumentedSettingIsRead() throws IOException, IllegalAccessException {
        var readFields = new HashSet<String>();
        for (var classFile : ModuleDependencyTest.classFiles()) addReadFields(classFile, readFields);
        var isRead = new HashMap<String, Boolean>();
        for (var definitions : DEFINITIONS) {
            for (var field : definitions.getFields()) {
                if (field.get(null) instanceof ConfigKey<?> key
                        && key.documentation().hasEffect())
                    isRead.put(key.name(), readFields.contains(definitions.getSimpleName() + "." + field.getName()));
            }
        }
        assertTrue(isRead.size() > 80, () -> "found only " + isRead.keySet());
        addGeneric(isRead);

        var unread = new TreeSet<String>();
        for (var keys : List.of(ServerSettings.ALL, TopicSettings.ALL, GroupSettings.ALL)) {
            for (var key : keys)
                if (key.documentation().hasEffect() && !isRead.getOrDefault(key.name(), false)) unread.add(key.name());
        }
        assertEquals(Set.of(), unread, "documented, but no code reads them");
    }

    /// Settings that are read through a table: the defaults of a topic setting that is read itself, the ranges of
    /// group settings, and the settings for TLS.
    private static void addGeneric(Map<String, Boolean> isRead) {
        for (var key : TlsSettings.ALL) isRead.put(key.name(), true);
        for (var key : TopicSettings.ALL) {
            for (var serverDefault : TopicDefaults.of(key.name()))
                isRead.merge(
                        serverDefault.key().name(), isRead.getOrDefault(key.name(), false), (own, its) -> own || its);
        }
        for (var key : StreamsGroupSettings.DEFAULTS)
            isRead.put(StreamsGroupSettings.nameInGroup(key), isRead.getOrDefault(key.name(), false));
        for (var range : GroupSettingRanges.ALL) {
            if (range.min() != null) isRead.putIfAbsent(range.min().name(), true);
            if (range.max() != null) isRead.putIfAbsent(range.max().name(), true);
        }
    }

    /// Adds the settings that a class refers to, except where it initializes its constants.
    private static void addReadFields(byte[] classFile, Set<String> fields) {
        ClassModel model = ClassFile.of().parse(classFile);
        if (NOT_READERS.contains(model.thisClass().asInternalName())) return;
        for (var method : model.methods()) {
            if (method.methodName().equalsString("<clinit>")) continue;
            method.code()
                    .ifPresent(code -> code.forEach(element -> {
                        if (element instanceof FieldInstruction used
                                && used.owner().asInternalName().startsWith(CONFIG))
                            fields.add(used.owner().asInternalName().substring(CONFIG.length()) + "."
                                    + used.name().stringValue());
                    }));
        }
    }
}
