package io.cyxcloud.jobs.engine;

import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.keys.SecretCipher;

/**
 * Encrypts the credentials in {@link JobRow#secret}. They are bound to the job's id. Methods throw
 * {@link IngestException} if a key is missing. Thread-safe.
 */
public record JobSecrets(KeyRing keys) {
    /** Returns a job with these credentials. */
    public JobRow encrypt(JobRow job, Record credentials) {
        return job.withSecret(
                text(new SecretCipher(keys).encrypt("job " + job.id(), Json.text(credentials))));
    }

    public <T> T decrypt(JobRow job, Class<T> type) {
        return Json.parse(new SecretCipher(keys).decrypt("job " + job.id(), parse(job)), type);
    }

    /** Returns the id of the key version that a job needs, or an empty text. */
    public static String kekId(JobRow job) {
        return job.secret().isEmpty() ? "" : parse(job).key().kekId();
    }

    /** Returns a job whose secret, if it has one, is under the current version of its key. */
    public JobRow rewrap(JobRow job) {
        if (job.secret().isEmpty()) {
            return job;
        }
        EncryptedSecret old = parse(job);
        return job.withSecret(text(new EncryptedSecret(keys.rewrap(old.key()), old.ciphertext())));
    }

    private static String text(EncryptedSecret encrypted) {
        WrappedKey key = encrypted.key();
        return String.join(
                " ",
                encrypted.ciphertext().toHex(),
                key.wrapped().toHex(),
                key.noncePrefix().toHex(),
                key.kekId());
    }

    private static EncryptedSecret parse(JobRow job) {
        String[] parts = job.secret().split(" ", 4);
        return new EncryptedSecret(
                new WrappedKey(parts[3], Bytes.ofHex(parts[1]), Bytes.ofHex(parts[2])),
                Bytes.ofHex(parts[0]));
    }
}
