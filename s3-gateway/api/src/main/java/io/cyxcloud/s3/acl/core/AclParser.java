package io.cyxcloud.s3.acl.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses and writes AccessControlPolicy documents. */
public final class AclParser {
    private static final String ROOT = "AccessControlPolicy";

    private AclParser() {}

    /**
     * Parses an AccessControlPolicy.
     *
     * @param owner the resource's owner, which an ACL cannot change
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML, AccessDenied, InvalidRequest,
     *     InvalidArgument, UnresolvableGrantByEmailAddress
     */
    public static Acl parse(byte[] document, String owner) {
        XmlElement policy = XmlElement.parse(document, ROOT);
        XmlElement list = policy.child("AccessControlList");
        if (list == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        XmlElement named = policy.child("Owner");
        String id = named == null ? null : named.childText("ID");
        if (id != null && !id.equals(owner)) {
            throw S3Error.ACCESS_DENIED.failure().because("The ACL names another owner.");
        }
        return AclHeaders.acl(owner, grants(list, owner));
    }

    /**
     * Parses the Grant children of an element.
     *
     * @param owner the resource's owner
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML, InvalidArgument,
     *     UnresolvableGrantByEmailAddress
     */
    public static List<Grant> grants(XmlElement list, String owner) {
        return list.all("Grant").stream().map(grant -> grant(grant, owner)).toList();
    }

    private static Grant grant(XmlElement grant, String owner) {
        XmlElement grantee = grant.child("Grantee");
        Permission permission = permission(grant.childText("Permission"));
        if (grantee == null || permission == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        if (Stream.of("ID", "URI", "EmailAddress")
                        .filter(name -> grantee.child(name) != null)
                        .count()
                > 1) {
            throw S3Error.MALFORMED_XML.failure(
                    "A Grantee must have only one of ID, URI and EmailAddress.");
        }
        String id = grantee.childText("ID");
        if (id != null) {
            return new Grant(Grantees.ofId(id.strip(), owner), permission);
        }
        String address = grantee.childText("URI");
        if (address != null) {
            return new Grant(Grantees.ofUri(address.strip()), permission);
        }
        String email = grantee.childText("EmailAddress");
        throw email == null
                ? S3Error.MALFORMED_XML.failure()
                : S3Error.UNRESOLVABLE_GRANT_BY_EMAIL_ADDRESS.failure().with("EmailAddress", email);
    }

    private static @Nullable Permission permission(@Nullable String name) {
        for (Permission permission : Permission.values()) {
            if (permission.name().equals(name)) {
                return permission;
            }
        }
        return null;
    }

    /**
     * Returns the ACL as an XML document, with group grants first.
     *
     * @param names looks up owners by id
     */
    public static String document(Acl list, Function<String, Owner> names) {
        Owner owner = names.apply(list.owner());
        XmlWriter xml =
                XmlWriter.document(ROOT)
                        .person("Owner", owner.id(), owner.displayName())
                        .open("AccessControlList");
        write(xml, list.grants(), names);
        return xml.finish();
    }

    /**
     * Writes grants, with group grants first.
     *
     * @param names looks up owners by id
     */
    public static void write(XmlWriter xml, List<Grant> grants, Function<String, Owner> names) {
        List<Grant> ordered =
                grants.stream()
                        .sorted(Comparator.comparing((Grant grant) -> !grant.isToGroup()))
                        .toList();
        for (Grant grant : ordered) {
            if (grant.isToGroup()) {
                xml.groupGrant(Grantees.uri(grant.grantee()), grant.permission().name());
            } else {
                Owner grantee = names.apply(grant.grantee());
                xml.grant(grantee.id(), grantee.displayName(), grant.permission().name());
            }
        }
    }
}
