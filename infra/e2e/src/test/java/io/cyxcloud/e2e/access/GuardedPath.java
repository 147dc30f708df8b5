package io.cyxcloud.e2e.access;

import io.cyxcloud.s3.policy.core.Action;
import java.io.IOException;
import java.util.Set;

/**
 * A way to read, list, create, change or remove versions: a row of {@link GuardsIT}.
 *
 * @param name the S3 operation or admin endpoint, and after a hyphen any variant
 * @param action what the policy guards withhold
 * @param stoppedBy the guards that must refuse it; it must pass all others
 */
record GuardedPath(String name, Action action, Set<Guard> stoppedBy, Start start, Attempt attempt) {
    /** The state of the key before the attempt. Unless noted, it has one version. */
    enum Start {
        OBJECT,
        ARCHIVED,
        /** It also has an incomplete upload with one part. */
        UPLOAD,
        /** It was deleted after the snapshot. */
        DELETED,
        /** It was created after the snapshot. */
        ADDED
    }

    /** Takes the path as the bucket's user, and throws if it is refused. */
    interface Attempt {
        void run(GuardedBucket bucket, String key) throws Exception;
    }

    /** Returns a path that starts from an object. */
    static GuardedPath path(String name, Action action, Set<Guard> stoppedBy, Attempt attempt) {
        return new GuardedPath(name, action, stoppedBy, Start.OBJECT, attempt);
    }

    GuardedPath from(Start other) {
        return new GuardedPath(name, action, stoppedBy, other, attempt);
    }

    static void require2xx(int status, String body) throws IOException {
        if (status / 100 != 2) {
            throw new IOException("HTTP " + status + " " + body);
        }
    }

    /** Each path has a key of its own, in a directory of its own. */
    String key() {
        return action.name() + "/" + name + "/k";
    }

    static String directory(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }
}
