package io.cyxcloud.s3.policy.core;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The S3 actions on accounts, access points, access grants, batch jobs and Storage Lens. A policy
 * may name them, but no request requires them.
 */
final class OtherActions {
    private static final String NAMES =
            """
            AssociateAccessGrantsIdentityCenter CreateAccessGrant CreateAccessGrantsInstance
            CreateAccessGrantsLocation CreateAccessPoint CreateAccessPointForObjectLambda CreateJob
            CreateMultiRegionAccessPoint CreateStorageLensGroup DeleteAccessGrant
            DeleteAccessGrantsInstance DeleteAccessGrantsInstanceResourcePolicy
            DeleteAccessGrantsLocation DeleteAccessPoint DeleteAccessPointForObjectLambda
            DeleteAccessPointPolicy DeleteAccessPointPolicyForObjectLambda DeleteJobTagging
            DeleteMultiRegionAccessPoint DeleteStorageLensConfiguration
            DeleteStorageLensConfigurationTagging DeleteStorageLensGroup DescribeJob
            DescribeMultiRegionAccessPointOperation DissociateAccessGrantsIdentityCenter
            GetAccessGrant GetAccessGrantsInstance GetAccessGrantsInstanceForPrefix
            GetAccessGrantsInstanceResourcePolicy GetAccessGrantsLocation GetAccessPoint
            GetAccessPointConfigurationForObjectLambda GetAccessPointForObjectLambda
            GetAccessPointPolicy GetAccessPointPolicyForObjectLambda GetAccessPointPolicyStatus
            GetAccessPointPolicyStatusForObjectLambda GetAccountPublicAccessBlock GetDataAccess
            GetJobTagging GetMultiRegionAccessPoint GetMultiRegionAccessPointPolicy
            GetMultiRegionAccessPointPolicyStatus GetMultiRegionAccessPointRoutes
            GetStorageLensConfiguration GetStorageLensConfigurationTagging GetStorageLensDashboard
            GetStorageLensGroup ListAccessGrants ListAccessGrantsInstances ListAccessGrantsLocations
            ListAccessPoints ListAccessPointsForObjectLambda ListCallerAccessGrants ListJobs
            ListMultiRegionAccessPoints ListStorageLensConfigurations ListStorageLensGroups
            PutAccessGrantsInstanceResourcePolicy PutAccessPointConfigurationForObjectLambda
            PutAccessPointPolicy PutAccessPointPolicyForObjectLambda PutAccessPointPublicAccessBlock
            PutAccountPublicAccessBlock PutJobTagging PutMultiRegionAccessPointPolicy
            PutStorageLensConfiguration PutStorageLensConfigurationTagging
            SubmitMultiRegionAccessPointRoutes UpdateAccessGrantsLocation UpdateJobPriority
            UpdateJobStatus UpdateStorageLensGroup
            """;

    private static final List<String> LOWER_CASE =
            Pattern.compile("\\s+")
                    .splitAsStream(NAMES)
                    .map(name -> "s3:" + name.toLowerCase(Locale.ROOT))
                    .toList();

    private OtherActions() {}

    /** Returns whether a lower-case pattern matches any of these actions. */
    static boolean anyMatches(Glob pattern) {
        return LOWER_CASE.stream().anyMatch(pattern::matches);
    }
}
