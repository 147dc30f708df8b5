package io.cyxcloud.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.VersionId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LogChangesTest {
    @Test
    void aNewBackupFileIsNoChangeButARewrittenOneIs() {
        assertThat(LogChanges.isChange(commit(new WriteCondition.IfAbsent()))).isFalse();
        assertThat(LogChanges.isChange(commit(new WriteCondition.IfEtag("old")))).isTrue();
    }

    private static CommitObject commit(WriteCondition condition) {
        UUID id = new UUID(1, 1);
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(id), 1),
                        ObjectContent.withoutParts(
                                "new", Map.of(), new ObjectBody.Streamed(List.of())),
                        ObjectAttributes.DEFAULT);
        return CommitObject.withoutAnnotations(
                new CommandId(id), SystemBucket.ID, "file", version, condition);
    }
}
