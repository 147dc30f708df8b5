/** The IAM and STS query APIs: users, groups, roles, policies and temporary credentials. */
@NullMarked
package io.cyxcloud.s3.iam;

import org.jspecify.annotations.NullMarked;
