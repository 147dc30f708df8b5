package io.cyxcloud.clients;

import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.contract.AbstractBondedFSContract;
import org.apache.hadoop.fs.contract.ContractOptions;

/** The S3A contract for a bucket at CYX_ENDPOINT. Uses the standard AWS credential lookup. */
final class S3aContract extends AbstractBondedFSContract {
    private static final String SCHEME = "s3a";

    private static final List<String> HOLDS =
            List.of(
                    ContractOptions.IS_BLOBSTORE,
                    ContractOptions.IS_CASE_SENSITIVE,
                    ContractOptions.CREATE_VISIBILITY_DELAYED,
                    ContractOptions.RENAME_CREATES_DEST_DIRS,
                    ContractOptions.RENAME_REMOVE_DEST_IF_EMPTY_DIR,
                    ContractOptions.REJECTS_SEEK_PAST_EOF,
                    ContractOptions.SUPPORTS_GETFILESTATUS,
                    ContractOptions.SUPPORTS_SEEK,
                    ContractOptions.SUPPORTS_SEEK_ON_CLOSED_FILE,
                    ContractOptions.SUPPORTS_STRICT_EXCEPTIONS,
                    ContractOptions.TEST_ROOT_TESTS_ENABLED,
                    ContractOptions.VECTOR_IO_EARLY_EOF_CHECK);

    S3aContract(Configuration conf) {
        super(conf);
        conf.set(ContractOptions.FS_CONTRACT_KEY + "test.fs." + SCHEME, "s3a://clients-hadoop");
        HOLDS.forEach(option -> conf.setBoolean(getConfKey(option), true));
        conf.set("fs.s3a.endpoint", System.getenv("CYX_ENDPOINT"));
        conf.set("fs.s3a.endpoint.region", "us-east-1");
        conf.setBoolean("fs.s3a.path.style.access", true);
        conf.set("fs.s3a.multipart.size", "5M");
        conf.set("fs.s3a.input.stream.type", "classic");
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }
}
