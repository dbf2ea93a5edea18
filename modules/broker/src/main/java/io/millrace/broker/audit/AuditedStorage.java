package io.millrace.broker.audit;

import io.millrace.metadata.image.UnreadableRecordException;
import io.millrace.metadata.storage.StorageCodec;
import io.millrace.model.storage.StorageQuery;
import java.nio.ByteBuffer;
import java.util.List;

/// What a request changes in the object store. It names the action too, since all these requests have the same
/// API.
final class AuditedStorage {

    private static final String JOB = "storage job ";

    private AuditedStorage() {}

    /// Empty if the request changes nothing.
    static List<String> of(ByteBuffer field) {
        try {
            return switch (StorageCodec.decodeQuery(field)) {
                case StorageQuery.Status _, StorageQuery.ListBackups _, StorageQuery.Verify _ -> List.of();
                case StorageQuery.Upload _ -> List.of("storage upload");
                case StorageQuery.Discard discard ->
                    discard.isDryRun() ? List.of() : List.of(("storage discard " + discard.topic()).strip());
                case StorageQuery.Flush flush -> List.of("storage flush", JOB + flush.id());
                case StorageQuery.RestoreTopic restore ->
                    List.of("topic restore " + restore.topic(), "topic " + restore.newName(), JOB + restore.id());
            };
        } catch (UnreadableRecordException _) {
            return List.of(); // the handler refuses it
        }
    }

    /// Whether these are the names of a request that its client repeats until the job is done.
    static boolean isJob(List<String> names) {
        return names.getLast().startsWith(JOB);
    }
}
