package io.cyxcloud.clients;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.contract.AbstractContractBulkDeleteTest;
import org.apache.hadoop.fs.contract.AbstractContractContentSummaryTest;
import org.apache.hadoop.fs.contract.AbstractContractCopyFromLocalTest;
import org.apache.hadoop.fs.contract.AbstractContractCreateTest;
import org.apache.hadoop.fs.contract.AbstractContractDeleteTest;
import org.apache.hadoop.fs.contract.AbstractContractEtagTest;
import org.apache.hadoop.fs.contract.AbstractContractGetFileStatusTest;
import org.apache.hadoop.fs.contract.AbstractContractMkdirTest;
import org.apache.hadoop.fs.contract.AbstractContractMultipartUploaderTest;
import org.apache.hadoop.fs.contract.AbstractContractOpenTest;
import org.apache.hadoop.fs.contract.AbstractContractRenameTest;
import org.apache.hadoop.fs.contract.AbstractContractRootDirectoryTest;
import org.apache.hadoop.fs.contract.AbstractContractSeekTest;
import org.apache.hadoop.fs.contract.AbstractContractUnbufferTest;
import org.apache.hadoop.fs.contract.AbstractContractVectoredReadTest;
import org.apache.hadoop.fs.contract.AbstractFSContract;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Runs Hadoop's file system contract tests with S3A against the gateway. */
class S3aContractTest {
    @Nested
    class BulkDelete extends AbstractContractBulkDeleteTest {
        @Override
        protected int getExpectedPageSize() {
            return 250;
        }

        @Override
        @Test
        @Disabled("S3A deletes the directory marker, not the directory")
        public void testBulkDeleteParentDirectoryWithDirectories() {}

        @Override
        @Test
        @Disabled("S3A deletes the directory marker, not the directory")
        public void testBulkDeleteParentDirectoryWithFiles() {}

        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class ContentSummary extends AbstractContractContentSummaryTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class CopyFromLocal extends AbstractContractCopyFromLocalTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Create extends AbstractContractCreateTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Delete extends AbstractContractDeleteTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Etag extends AbstractContractEtagTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class GetFileStatus extends AbstractContractGetFileStatusTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Mkdir extends AbstractContractMkdirTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Open extends AbstractContractOpenTest {
        @Override
        protected boolean areZeroByteFilesEncrypted() {
            return true;
        }

        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Rename extends AbstractContractRenameTest {
        @Override
        @Test
        @Disabled("S3A does not check whether a parent is a file")
        public void testRenameFileUnderFileSubdir() {}

        @Override
        @Test
        @Disabled("S3A rejects this operation")
        public void testRenameDirIntoExistingDir() {}

        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class RootDirectory extends AbstractContractRootDirectoryTest {
        @Override
        @Test
        @Disabled("S3A returns false instead of throwing")
        public void testRmNonEmptyRootDirNonRecursive() {}

        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Seek extends AbstractContractSeekTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class Unbuffer extends AbstractContractUnbufferTest {
        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class MultipartUploader extends AbstractContractMultipartUploaderTest {
        @Override
        protected int partSizeInBytes() {
            return 5 << 20;
        }

        @Override
        protected int getTestPayloadCount() {
            return 3;
        }

        private boolean aborted;

        /** As on S3, completing an upload twice succeeds, but aborting it twice fails. */
        @Override
        protected boolean finalizeConsumesUploadIdImmediately() {
            return aborted;
        }

        @Override
        @Test
        public void testMultipartUploadAbort() throws Exception {
            aborted = true;
            super.testMultipartUploadAbort();
        }

        @Override
        @Test
        @Disabled("S3 has no directories that could conflict")
        public void testDirectoryInTheWay() {}

        @Override
        protected boolean supportsConcurrentUploadsToSamePath() {
            return true;
        }

        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }

    @Nested
    class VectoredRead extends AbstractContractVectoredReadTest {
        VectoredRead() {
            super("direct");
        }

        @Override
        protected AbstractFSContract createContract(Configuration conf) {
            return new S3aContract(conf);
        }
    }
}
