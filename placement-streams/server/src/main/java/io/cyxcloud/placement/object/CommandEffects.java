package io.cyxcloud.placement.object;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.KeyClaimed;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.object.core.NotificationDeriver;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.object.core.StreamReferences;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies the events of one command to the tables, and collects them. A command for a bucket with
 * clones can change its key in several buckets, one after the other. Confined to the task's thread.
 */
final class CommandEffects {
    private final ObjectTables tables;
    private final CommandTimestamp at;
    private final long offsetBase;
    private final StreamReferences.CommandPosition position;
    private final List<ObjectEvent> events = new ArrayList<>();
    private final List<StreamEvent> streamEvents = new ArrayList<>();
    private final Map<Integer, String> listenerHeaders = new HashMap<>();

    CommandEffects(ObjectTables tables, int partition, long offsetBase, CommandTimestamp at) {
        this.offsetBase = offsetBase;
        this.tables = tables;
        this.at = at;
        this.position = new StreamReferences.CommandPosition(partition, at.offset(), at.logMs());
    }

    CommandTimestamp at() {
        return at;
    }

    /** Returns the events so far, as they are logged. */
    List<ObjectEvent> events() {
        return events;
    }

    List<StreamEvent> streamEvents() {
        return streamEvents;
    }

    /** Publishes a change of a bucket's size that no event of its own versions describes. */
    void addSharedSize(BucketId bucket, StoredSize change) {
        if (!change.equals(StoredSize.NONE)) {
            StoredSize size = tables.sizes().shared(bucket).plus(change);
            tables.sizes().putShared(bucket, size);
            events.add(
                    new SharedSizeChanged(
                            bucket, position.partition(), size.objectCount(), size.sizeBytes()));
        }
    }

    /** Changes the size of the objects that a fork inherits. */
    void addInheritedSize(BucketId fork, StoredSize change) {
        tables.sizes().addInherited(fork, change);
        addSharedSize(fork, change);
    }

    /** Returns the headers for listeners, by index in {@link #events}. */
    Map<Integer, String> listenerHeaders() {
        return listenerHeaders;
    }

    /** Applies the command's own events. Listeners see only these, not the effects on clones. */
    void applyDecision(ObjectCommand command, ObjectState before, List<ObjectEvent> decided) {
        for (int i = 0; i < decided.size() && command instanceof ForKey write; i++) {
            String header = NotificationDeriver.header(before, write, decided.get(i));
            if (header != null) {
                listenerHeaders.put(events.size() + i, header);
            }
        }
        apply(command, before, decided);
    }

    /** Applies events to the state that they were decided on. */
    void apply(ObjectCommand command, ObjectState before, List<ObjectEvent> decided) {
        apply(command, before, decided, at);
    }

    /**
     * Creates or deletes one version on behalf of a clone. It is current from a history time on.
     */
    void applyDerived(
            BucketId bucket,
            String key,
            ExactVersion version,
            List<ObjectEvent> derived,
            long sinceMs) {
        // This command is never decided. It selects the rows to load: the version and the newest
        // ones.
        var scope =
                new DeleteObject(
                        new CommandId(version.id().value()),
                        bucket,
                        key,
                        new WriteCondition.Always(),
                        at.logMs(),
                        version,
                        false);
        apply(
                scope,
                tables.withRemovedAnnotations(scope, tables.load(scope), derived),
                derived,
                new CommandTimestamp(sinceMs, at.offset(), at.logMs()));
    }

    private void apply(
            ObjectCommand command,
            ObjectState before,
            List<ObjectEvent> decided,
            CommandTimestamp stamp) {
        List<StreamEvent> references =
                StreamReferences.derive(
                        before,
                        decided,
                        StreamReferences.needsParts(decided) ? tables.allParts(command) : List.of(),
                        position);
        tables.store(command, before, ObjectFold.apply(before, decided), stamp);
        if (command instanceof ForKey forKey) {
            DiscardedStreams.store(
                    tables.versions().history(),
                    forKey,
                    before.row(),
                    references,
                    new CommandTimestamp(stamp.timeMs(), offsetBase + stamp.offset()));
        }
        streamEvents.addAll(references);
        for (ObjectEvent event : decided) {
            if (event instanceof KeyClaimed claimed) {
                tables.claims().add(claimed);
            }
            events.add(withoutInlineBytes(event));
        }
    }

    /** The log has inline bytes once, in the command that the event names. */
    private static ObjectEvent withoutInlineBytes(ObjectEvent event) {
        if (event instanceof ObjectCommitted e && e.version().body() instanceof Inline inline) {
            return new ObjectCommitted(
                    e.commandId(),
                    e.bucket(),
                    e.key(),
                    e.version().withBody(inline.withoutCiphertext()),
                    e.fromUpload(),
                    e.sequence(),
                    e.nullVersion(),
                    e.origin());
        }
        return event instanceof AnnotationsChanged changed ? changed.withoutInlineBytes() : event;
    }
}
