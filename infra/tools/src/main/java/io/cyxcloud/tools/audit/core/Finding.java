package io.cyxcloud.tools.audit.core;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import org.jspecify.annotations.Nullable;

/**
 * An inconsistency that an audit found.
 *
 * @param use the object or part that references the chunk; null if found in a disk's inventory
 * @param chunk null if the finding is about an entire disk
 * @param index the shard index; -1 if the finding is about the entire chunk
 * @param disk null if no particular disk is involved
 * @param detail a one-line description
 */
public record Finding(
        FindingKind kind,
        @Nullable StreamUse use,
        @Nullable ChunkId chunk,
        int index,
        @Nullable DiskId disk,
        String detail) {
    static Finding ofChunk(
            FindingKind kind, @Nullable StreamUse use, ChunkId chunk, String detail) {
        return new Finding(kind, use, chunk, -1, null, detail);
    }

    public static Finding ofShard(
            FindingKind kind, @Nullable StreamUse use, ShardId shard, DiskId disk, String detail) {
        return new Finding(kind, use, shard.chunk(), shard.index(), disk, detail);
    }

    public static Finding ofDisk(DiskId disk, String detail) {
        return new Finding(FindingKind.DISK_UNRESPONSIVE, null, null, -1, disk, detail);
    }

    /** Returns the same finding for another reference to the chunk. */
    public Finding withUse(StreamUse other) {
        return new Finding(kind, other, chunk, index, disk, detail);
    }

    /** Returns the identity of this finding, regardless of how it was discovered. */
    public Subject subject() {
        return new Subject(kind, chunk, index, disk);
    }

    /** Returns the identity of this finding together with the referencing object. */
    public SubjectWithUse subjectWithUse() {
        return new SubjectWithUse(subject(), use);
    }

    /** A finding's subject and the object or part that references it. */
    public record SubjectWithUse(Subject subject, @Nullable StreamUse use) {}

    /** The kind and location of a finding. */
    public record Subject(
            FindingKind kind, @Nullable ChunkId chunk, int index, @Nullable DiskId disk) {}
}
