package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.events.value.StorageClass;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The storage class names that clients may use, and the class that stores the data of each. An
 * object keeps the name that it was given. Immutable.
 *
 * @param byName includes the store's own classes, which map to themselves
 */
public record StorageClasses(Map<String, StorageClass> byName) {
    public static final String HEADER = "x-amz-storage-class";

    /** S3's classes for general purpose buckets, other than STANDARD. */
    private static final List<String> S3_NAMES =
            List.of(
                    "REDUCED_REDUNDANCY",
                    "STANDARD_IA",
                    "INTELLIGENT_TIERING",
                    "ONEZONE_IA",
                    "GLACIER_IR",
                    "GLACIER",
                    "DEEP_ARCHIVE");

    /** Stores all of S3's classes as STANDARD, the only class that fits every cluster. */
    public static final StorageClasses DEFAULT = of(Map.of());

    public StorageClasses {
        byName = Map.copyOf(byName);
    }

    /**
     * Returns the default mapping with an operator's changes.
     *
     * @param mapping from S3's names, or additional ones, to the names of the store's classes
     * @throws IllegalArgumentException if an entry is invalid
     */
    public static StorageClasses of(Map<String, String> mapping) {
        Map<String, StorageClass> own = new TreeMap<>();
        StorageClass.ALL.forEach(rules -> own.put(rules.name(), rules));
        Map<String, StorageClass> all = new TreeMap<>(own);
        S3_NAMES.forEach(name -> all.put(name, StorageClass.STANDARD));
        mapping.forEach((name, target) -> {
            StorageClass rules = own.get(target.strip());
            if (!name.matches("[A-Z0-9_]{1,64}") || own.containsKey(name)) {
                throw new IllegalArgumentException(
                        "%s: expected a name of A-Z, 0-9 and _ that is not one of %s"
                                .formatted(name, own.keySet()));
            }
            if (rules == null) {
                throw new IllegalArgumentException(
                        "%s=%s: expected one of %s".formatted(name, target, own.keySet()));
            }
            all.put(name, rules);
        });
        return new StorageClasses(all);
    }

    /**
     * Returns a name that a client sent.
     *
     * @throws S3Exception InvalidStorageClass if it is unknown
     */
    public String checked(String name) {
        if (!byName.containsKey(name)) {
            throw S3Error.INVALID_STORAGE_CLASS.failure().with("StorageClassRequested", name);
        }
        return name;
    }

    /** Returns the class that stores a name's data: STANDARD if it is no longer configured. */
    public StorageClass storedAs(String name) {
        return byName.getOrDefault(name, StorageClass.STANDARD);
    }
}
