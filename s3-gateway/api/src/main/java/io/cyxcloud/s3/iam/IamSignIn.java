package io.cyxcloud.s3.iam;

import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;

/**
 * Implements the IAM actions that list credentials other than access keys. No user has any, but
 * tools ask before they delete a user.
 */
final class IamSignIn {
    private IamSignIn() {}

    static void addTo(IamOperations operations) {
        addEmptyList(operations, "ListMFADevices", "MFADevices");
        addEmptyList(operations, "ListSSHPublicKeys", "SSHPublicKeys");
        addEmptyList(operations, "ListSigningCertificates", "Certificates");
        operations.add(
                "ListServiceSpecificCredentials",
                emptyList("ServiceSpecificCredentials"),
                "UserName",
                "ServiceName",
                "Marker",
                "MaxItems");
        operations.add(
                "ListVirtualMFADevices",
                (call, out) -> {
                    call.require("*");
                    writeEmpty(call, out, "VirtualMFADevices");
                },
                "AssignmentStatus",
                "Marker",
                "MaxItems");
        operations.add("GetLoginProfile", IamSignIn::noLoginProfile, "UserName");
        operations.add("DeleteLoginProfile", IamSignIn::noLoginProfile, "UserName");
    }

    private static void addEmptyList(IamOperations operations, String action, String list) {
        operations.add(action, emptyList(list), "UserName", "Marker", "MaxItems");
    }

    private static IamOperations.ActionHandler emptyList(String list) {
        return (call, out) -> {
            var _ = call.userOrCaller();
            writeEmpty(call, out, list);
        };
    }

    static void writeEmpty(IamCall call, XmlWriter out, String list) {
        IamXml.page(out, list, call.form().page(List.<String>of(), name -> name), (_, _) -> {});
    }

    private static void noLoginProfile(IamCall call, XmlWriter out) {
        throw IamError.NO_SUCH_ENTITY.failure(
                "Login Profile for User %s cannot be found.".formatted(call.userOrCaller().name()));
    }
}
