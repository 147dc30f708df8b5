package io.cyxcloud.s3.operations.core;

import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One operation of the S3 API and the request members that it accepts. Immutable.
 *
 * @param name as in the AWS SDKs
 * @param handler the gateway operation that serves it; null if it is not implemented
 * @param members empty if it is not implemented
 * @param root the name of the root element of its XML body; null if the body is not XML
 * @param remarks for the compatibility document, in Markdown; may be empty
 */
public record ApiOperation(
        String name,
        Route route,
        @Nullable Operation handler,
        Members members,
        @Nullable String root,
        String remarks) {
    /** Standard headers that restrict a write. Dropping one would overwrite or delete too much. */
    private static final Set<String> WRITE_RESTRICTIONS =
            Set.of(
                    "if-match",
                    "if-none-match",
                    "if-modified-since",
                    "if-unmodified-since",
                    "if-range",
                    "range",
                    "content-range");

    /** Headers without which a read would return data that the client did not request. */
    private static final Set<String> READ_RESTRICTIONS =
            Set.of("if-match", "if-unmodified-since", "x-cyx-as-of");

    static ApiOperation implemented(String name, String route, Operation handler, Members own) {
        Route parsed = Route.parse(route);
        Members members = CommonMembers.EVERY_REQUEST;
        for (Query.Parameter selector : parsed.selectors()) {
            members = members.implemented("?" + selector.name());
        }
        String root =
                own.all().keySet().stream()
                        .filter(member -> member.lastIndexOf('/') == 0)
                        .map(member -> member.substring(1))
                        .findFirst()
                        .orElse(null);
        return new ApiOperation(name, parsed, handler, members.and(own), root, "");
    }

    static ApiOperation notImplemented(String name, String route) {
        return new ApiOperation(name, Route.parse(route), null, Members.NONE, null, "");
    }

    ApiOperation remarks(String text) {
        return new ApiOperation(name, route, handler, members, root, text);
    }

    /**
     * Rejects headers that the handler would drop, and a body if the operation has none.
     *
     * @param bodyBytes a lower bound of the body's length; negative if it is unknown
     * @throws io.cyxcloud.s3.protocol.core.S3Exception NotImplemented, InvalidArgument,
     *     UnexpectedContent
     */
    public void checkHeaders(Headers headers, long bodyBytes) {
        for (String header : headers.names()) {
            Member member = members.find(header);
            if (member != null) {
                headers.all(header).forEach(value -> member.check(header, value));
            } else if (mustBeDefined(header)) {
                throw Member.notImplemented(header, "is not implemented for " + name + ".");
            }
        }
        if (bodyBytes > 0 && rejectsBody()) {
            throw S3Error.UNEXPECTED_CONTENT.failure(name + " does not accept a request body.");
        }
    }

    /** Returns whether this is a write that has no request body. */
    public boolean rejectsBody() {
        return !route.isRead() && members.find("content-md5") == null;
    }

    private boolean mustBeDefined(String header) {
        if (header.startsWith("x-minio-")) {
            return true;
        }
        if (route.isRead()) {
            return READ_RESTRICTIONS.contains(header);
        }
        return header.startsWith("x-amz-")
                || header.startsWith("x-cyx-")
                || WRITE_RESTRICTIONS.contains(header);
    }

    /**
     * Rejects XML elements and text that the handler would drop. Does nothing if the body is empty
     * or the operation's body is not XML.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception NotImplemented, MalformedXML
     */
    public void checkDocument(byte[] document) {
        if (root != null && document.length > 0) {
            checkElement("/" + root, XmlElement.parse(document, root));
        }
    }

    private void checkElement(String path, XmlElement element) {
        Set<String> seen = new HashSet<>();
        for (XmlElement child : element.children()) {
            String childPath = path + "/" + child.name();
            Member member = members.find(childPath);
            if (member == null) {
                throw Member.invalid(childPath, "is not defined for " + name + ".");
            }
            member.check(childPath, child.text());
            if (!seen.add(child.name()) && !member.repeatable()) {
                throw Member.invalid(childPath, "may occur only once.");
            }
            if (member.support() != Member.Support.REJECTED_BY_PARSER) {
                checkElement(childPath, child);
            }
        }
        // Otherwise <Filter>logs/</Filter> would be an empty filter, which matches every object.
        if (members.hasChildren(path) && !element.text().isBlank()) {
            throw Member.invalid(path, "must contain elements, not text.");
        }
    }
}
