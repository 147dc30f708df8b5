package io.cyxcloud.s3.operations.core;

import static io.cyxcloud.s3.operations.core.ApiOperation.notImplemented;

import java.util.List;

/** The operations that return 501. Their routes keep reads from falling through to GetObject. */
final class UnimplementedApi {
    static final List<ApiOperation> OPERATIONS =
            List.of(
                    notImplemented("WriteGetObjectResponse", "POST /b x-amz-request-route"),
                    notImplemented(
                            "DeleteBucketAnalyticsConfiguration", "DELETE /b?analytics&id={id}"),
                    notImplemented("GetBucketAnalyticsConfiguration", "GET /b?analytics&id={id}"),
                    notImplemented("ListBucketAnalyticsConfigurations", "GET /b?analytics"),
                    notImplemented("PutBucketAnalyticsConfiguration", "PUT /b?analytics&id={id}"),
                    notImplemented(
                            "DeleteBucketIntelligentTieringConfiguration",
                            "DELETE /b?intelligent-tiering&id={id}"),
                    notImplemented(
                            "GetBucketIntelligentTieringConfiguration",
                            "GET /b?intelligent-tiering&id={id}"),
                    notImplemented(
                            "ListBucketIntelligentTieringConfigurations",
                            "GET /b?intelligent-tiering"),
                    notImplemented(
                            "PutBucketIntelligentTieringConfiguration",
                            "PUT /b?intelligent-tiering&id={id}"),
                    notImplemented(
                            "UpdateBucketMetadataAnnotationTableConfiguration",
                            "PUT /b?metadataAnnotationTable"),
                    notImplemented(
                            "CreateBucketMetadataConfiguration", "POST /b?metadataConfiguration"),
                    notImplemented(
                            "DeleteBucketMetadataConfiguration", "DELETE /b?metadataConfiguration"),
                    notImplemented(
                            "GetBucketMetadataConfiguration", "GET /b?metadataConfiguration"),
                    notImplemented(
                            "UpdateBucketMetadataInventoryTableConfiguration",
                            "PUT /b?metadataInventoryTable"),
                    notImplemented(
                            "UpdateBucketMetadataJournalTableConfiguration",
                            "PUT /b?metadataJournalTable"),
                    notImplemented(
                            "CreateBucketMetadataTableConfiguration", "POST /b?metadataTable"),
                    notImplemented(
                            "DeleteBucketMetadataTableConfiguration", "DELETE /b?metadataTable"),
                    notImplemented("GetBucketMetadataTableConfiguration", "GET /b?metadataTable"),
                    notImplemented("DeleteBucketMetricsConfiguration", "DELETE /b?metrics&id={id}"),
                    notImplemented("GetBucketMetricsConfiguration", "GET /b?metrics&id={id}"),
                    notImplemented("ListBucketMetricsConfigurations", "GET /b?metrics"),
                    notImplemented("PutBucketMetricsConfiguration", "PUT /b?metrics&id={id}"),
                    notImplemented("CreateSession", "GET /b?session"),
                    notImplemented("ListDirectoryBuckets", "GET /?x-id=ListDirectoryBuckets"),
                    notImplemented("RenameObject", "PUT /b/k?renameObject"),
                    notImplemented("SelectObjectContent", "POST /b/k?select"),
                    notImplemented("GetObjectTorrent", "GET /b/k?torrent"));

    private UnimplementedApi() {}
}
