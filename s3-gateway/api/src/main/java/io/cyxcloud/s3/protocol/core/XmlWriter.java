package io.cyxcloud.s3.protocol.core;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Writes S3's XML documents. The JDK's stream writer is unsuitable because keys may contain
 * characters that XML 1.0 forbids, which S3 writes as character references. Not thread-safe.
 */
public final class XmlWriter {
    /** The beginning of every document. */
    public static final String DECLARATION = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";

    static final String NAMESPACE = "http://s3.amazonaws.com/doc/2006-03-01/";

    private static final String GRANTEE_TYPE =
            " xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\"%s\"";

    private final StringBuilder out = new StringBuilder(DECLARATION);
    private final Deque<String> open = new ArrayDeque<>();

    /** Starts a document in S3's namespace. */
    public static XmlWriter document(String root) {
        return document(root, NAMESPACE);
    }

    /** Starts a document in another service's namespace. */
    public static XmlWriter document(String root, String namespace) {
        return new XmlWriter().start(root, " xmlns=\"" + namespace + "\"");
    }

    /** Returns a document with a single text element. */
    public static String textDocument(String root, String text) {
        XmlWriter writer = document(root);
        writer.escape(text);
        return writer.finish();
    }

    /** Starts a document without a namespace, as used for errors. */
    public static XmlWriter plainDocument(String root) {
        return new XmlWriter().open(root);
    }

    public XmlWriter open(String element) {
        return start(element, "");
    }

    /** Opens an element. The attributes are not escaped, so they must be constants. */
    XmlWriter start(String element, String attributes) {
        out.append('<').append(element).append(attributes).append('>');
        open.push(element);
        return this;
    }

    public XmlWriter close() {
        out.append("</").append(open.pop()).append('>');
        return this;
    }

    /** Writes a parsed element with its descendants. */
    public XmlWriter copy(XmlElement element) {
        if (element.children().isEmpty()) {
            return text(element.name(), element.text());
        }
        open(element.name());
        element.children().forEach(this::copy);
        return close();
    }

    public XmlWriter text(String element, String text) {
        open(element);
        escape(text);
        return close();
    }

    public XmlWriter text(String element, long number) {
        return text(element, Long.toString(number));
    }

    public XmlWriter text(String element, boolean value) {
        return text(element, Boolean.toString(value));
    }

    /** Writes an owner or initiator with its id and display name. */
    public XmlWriter person(String element, String id, String displayName) {
        return open(element).text("ID", id).text("DisplayName", displayName).close();
    }

    /** Writes a grant to a canonical user. */
    public XmlWriter grant(String id, String displayName, String permission) {
        return open("Grant")
                .start("Grantee", GRANTEE_TYPE.formatted("CanonicalUser"))
                .text("ID", id)
                .text("DisplayName", displayName)
                .close()
                .text("Permission", permission)
                .close();
    }

    /** Writes a grant to the group with this URI. */
    public XmlWriter groupGrant(String address, String permission) {
        return open("Grant")
                .start("Grantee", GRANTEE_TYPE.formatted("Group"))
                .text("URI", address)
                .close()
                .text("Permission", permission)
                .close();
    }

    /** Closes all open elements and returns the document. */
    public String finish() {
        while (!open.isEmpty()) {
            close();
        }
        return out.toString();
    }

    private void escape(String text) {
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            String reference = reference(text.charAt(i));
            if (reference != null) {
                out.append(text, copied, i).append(reference);
                copied = i + 1;
            }
        }
        out.append(text, copied, text.length());
    }

    /** Returns null for a character that needs no escaping. */
    private static @Nullable String reference(char c) {
        return switch (c) {
            case '&' -> "&amp;";
            case '<' -> "&lt;";
            case '>' -> "&gt;";
            case '"' -> "&quot;";
            case '\n', '\t' -> null;
            default -> c < 0x20 || c >= 0xFFFE ? "&#x" + Integer.toHexString(c) + ";" : null;
        };
    }
}
