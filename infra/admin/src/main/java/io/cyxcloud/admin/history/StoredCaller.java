package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a worker needs to act as a job's caller for only as long as that caller's key is valid. It
 * is stored encrypted.
 *
 * @param secretHash tells the key from a later one with the same id
 * @param headers the request's session token, and the headers that policies can test
 */
record StoredCaller(
        String accessKey,
        String secretHash,
        boolean root,
        Caller.Origin origin,
        String address,
        boolean secure,
        Map<String, String> headers) {
    private static final String TOKEN = "x-amz-security-token";

    /** Returns a job that acts as a caller. An operator's certificate needs no secret. */
    static JobRow attach(AdminCluster cluster, JobRow job, Caller caller)
            throws IOException, InterruptedException {
        if (caller.origin() == Caller.Origin.CERTIFICATE) {
            return job;
        }
        Credential key = caller.credential();
        Map<String, String> headers = new HashMap<>();
        for (String name : List.of("referer", "user-agent", TOKEN)) {
            String value = caller.head().headers().first(name);
            if (value != null && (key.session() != null || !name.equals(TOKEN))) {
                headers.put(name, value);
            }
        }
        return cluster.jobSecrets()
                .encrypt(
                        job,
                        new StoredCaller(
                                key.accessKey(),
                                MessageDigests.sha256Hex(key.secretKey()),
                                key.root(),
                                caller.origin(),
                                caller.peer().address(),
                                caller.peer().secure(),
                                headers));
    }

    /**
     * Returns a job's caller with its current policies. Throws {@link AdminException} if its key is
     * no longer valid.
     */
    static Caller of(AdminCluster cluster, JobRow job) throws IOException, InterruptedException {
        if (job.secret().isEmpty() && job.spec().caller().startsWith("operator:")) {
            return Caller.operator();
        }
        StoredCaller stored = cluster.jobSecrets().decrypt(job, StoredCaller.class);
        UserCredentials users = cluster.users();
        return new Caller(
                stored.lookUp(users),
                stored.origin,
                new Peer(stored.address, stored.secure),
                RequestHead.of("POST", "/", Headers.of(stored.headers)),
                job.id(),
                System.currentTimeMillis(),
                _ -> stored.lookUp(users));
    }

    private Credential lookUp(UserCredentials users) {
        if (!root) {
            var _ = users.find(accessKey); // Until the users are read, a role would seem deleted.
        }
        try {
            Credential key =
                    users.require(accessKey, headers.get(TOKEN), System.currentTimeMillis());
            if (MessageDigests.sha256Hex(key.secretKey()).equals(secretHash)) {
                return key;
            }
        } catch (S3Exception e) {
            if (e.error().status() >= 500) {
                throw e;
            }
        }
        throw AdminException.denied("the caller's key is no longer valid");
    }
}
