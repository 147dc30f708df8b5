package io.cyxcloud.jobs.replication;

import io.cyxcloud.jobs.copy.UncopyableVersionException;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Tells the failures that lie in a version from those that time or an operator ends. Only the first
 * kind may become an exception, because the recovery point passes it.
 */
final class Refusals {
    /** Stores also use status 400 for credentials, keys, quotas and damage in transit. */
    private static final Pattern OF_CIRCUMSTANCES =
            Pattern.compile(
                    "(?i)token|authoriz|credential|accesskey|signature|region|kms|quota"
                            + "|bucket|timeout|slowdown|throttl|digest|mismatch|incomplete|invalidpart");

    private Refusals() {}

    static boolean isPermanent(IOException failure) {
        return failure instanceof RejectedRequestException rejected
                ? isPermanent(rejected.status(), rejected.code())
                : failure instanceof UncopyableVersionException;
    }

    /** A status 400 without a code, as for every HEAD, could have any cause. */
    static boolean isPermanent(int status, String code) {
        return switch (status) {
            case 400 -> !code.isEmpty() && !OF_CIRCUMSTANCES.matcher(code).find();
            case 413, 414, 431, 501 -> true;
            default -> false;
        };
    }
}
