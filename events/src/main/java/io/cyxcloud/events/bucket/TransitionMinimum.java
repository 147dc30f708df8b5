package io.cyxcloud.events.bucket;

/** S3's options for the minimum size of an object that may transition to another storage class. */
public enum TransitionMinimum {
    ALL_STORAGE_CLASSES_128K,
    VARIES_BY_STORAGE_CLASS
}
