package io.cyxcloud.placement.checkpoint.core;

/** The stages of a checkpoint, in order. A leader may stop at any of them without losing data. */
public enum CheckpointStage {
    /** Appends records that let the brokers close old segments, and waits for the folds. */
    ROLL("waiting for the metadata folds"),
    /** Comes before the cuts, so that the archive ends before the checkpoint's state. */
    ARCHIVE("archiving events"),
    CUT("taking offsets"),
    /** Claims the checkpoint's number. It fails if another leader wrote a step since the cuts. */
    CLAIM("writing a step"),
    FILES("writing the checkpoint"),
    VERIFY("reading the checkpoint back"),
    MANIFEST("writing the manifest"),
    /** Lets a recovered cluster know the new files. */
    COVER("backing up the checkpoint's metadata"),
    TRUNCATE("truncating the log"),
    DELETE("deleting obsolete files");

    private final String activity;

    CheckpointStage(String activity) {
        this.activity = activity;
    }

    /** Returns a description for operators. */
    public String activity() {
        return activity;
    }
}
